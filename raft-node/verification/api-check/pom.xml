<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.whatnot</groupId>
    <artifactId>whatnot-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>whatnot-api-check</artifactId>
  <packaging>pom</packaging>
  <name>Whatnot API check</name>
  <description>Tests of what all jars show to users, and the program behind scripts/checks/api.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <!-- With these, Maven builds all jars before this module. -->
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-cache</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-hibernate</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-cli</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-embedded</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-etcd</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-hessian</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-opentelemetry</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-raft-node</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-samples</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-spring-boot-starter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-testing</artifactId><scope>test</scope></dependency>

    <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><version>1.1.0</version><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <phase>test-compile</phase>
            <goals><goal>testCompile</goal></goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path-of-the-comparison</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <!-- japicmp must not find today's classes when it reads a release. -->
              <excludeGroupIds>io.whatnot</excludeGroupIds>
              <outputFile>${project.build.directory}/libraries.txt</outputFile>
              <regenerateFile>true</regenerateFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The tests read the jars, so they come after the phase "package". -->
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <phase>integration-test</phase>
            <goals><goal>test</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
