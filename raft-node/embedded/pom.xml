<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.whatnot</groupId>
    <artifactId>whatnot-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>whatnot-embedded</artifactId>
  <name>Whatnot in an application</name>
  <description>The SDK and a node with its log in memory: all that the instances of a service need to be a cluster.</description>

  <properties>
    <module.name>io.whatnot.embedded</module.name>
  </properties>

  <dependencies>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-client-sdk</artifactId></dependency>
    <dependency>
      <groupId>io.whatnot</groupId><artifactId>whatnot-raft-node</artifactId>
      <exclusions>
        <!-- The log on disk. -->
        <exclusion><groupId>org.rocksdb</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>net.java.dev.jna</groupId><artifactId>*</artifactId></exclusion>
        <!-- Gossip. -->
        <exclusion><groupId>io.scalecube</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>io.projectreactor</groupId><artifactId>*</artifactId></exclusion>
        <!-- The HTTP port: metrics, the API and the console. -->
        <exclusion><groupId>io.micrometer</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>io.prometheus</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></exclusion>
        <exclusion><groupId>com.google.guava</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.webjars.npm</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.mvnpm</groupId><artifactId>*</artifactId></exclusion>
        <!-- The configuration file. -->
        <exclusion><groupId>org.snakeyaml</groupId><artifactId>*</artifactId></exclusion>
        <!-- TLS in native code; the JDK's is used. -->
        <exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-classes</artifactId></exclusion>
        <exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion>
        <!-- What JRaft's own transport needs. Bolt stays, because JRaft's options use one of its classes. -->
        <exclusion><groupId>com.alipay.sofa</groupId><artifactId>hessian</artifactId></exclusion>
        <exclusion><groupId>com.alipay.sofa.common</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>

    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries-of-an-application</id>
            <phase>test-compile</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>io.whatnot</excludeGroupIds>
              <outputFile>${project.build.directory}/libraries.txt</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>older-libraries</id>
            <phase>test-compile</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>com.lmax</groupId><artifactId>disruptor</artifactId><version>3.4.4</version></artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/older</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
