<?xml version="1.0" encoding="UTF-8"?>
<!-- A project that uses the SDK as yours would: outside Whatnot's build, with the artifacts that "./mvnw install" installed. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>shop</artifactId>
  <version>1.0</version>

  <properties>
    <whatnot.version>0.8.0-SNAPSHOT</whatnot.version>
    <maven.compiler.release>25</maven.compiler.release>
    <main>com.example.shop.Main</main>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.whatnot</groupId>
      <artifactId>whatnot-client-sdk</artifactId>
      <version>${whatnot.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>2.0.20</version>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <configuration>
          <mainClass>${main}</mainClass>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- With a node of the cluster in the application: add -Pembedded to the command. -->
      <id>embedded</id>
      <properties>
        <main>com.example.shop.Embedded</main>
      </properties>
      <dependencies>
        <dependency>
          <groupId>io.whatnot</groupId>
          <artifactId>whatnot-raft-node</artifactId>
          <version>${whatnot.version}</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- The same under Spring Boot's choice of versions: add -Dspring-boot.version=4.2.1 to the command. -->
      <id>spring-boot</id>
      <activation>
        <property>
          <name>spring-boot.version</name>
        </property>
      </activation>
      <dependencyManagement>
        <dependencies>
          <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-dependencies</artifactId>
            <version>${spring-boot.version}</version>
            <type>pom</type>
            <scope>import</scope>
          </dependency>
        </dependencies>
      </dependencyManagement>
    </profile>
    <profile>
      <!-- The same with another version of protobuf: add -Dprotobuf.version=4.28.3 to the command. -->
      <id>other-libraries</id>
      <activation>
        <property>
          <name>protobuf.version</name>
        </property>
      </activation>
      <dependencyManagement>
        <dependencies>
          <dependency>
            <groupId>com.google.protobuf</groupId>
            <artifactId>protobuf-bom</artifactId>
            <version>${protobuf.version}</version>
            <type>pom</type>
            <scope>import</scope>
          </dependency>
        </dependencies>
      </dependencyManagement>
    </profile>
  </profiles>
</project>
