<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.whatnot</groupId>
  <artifactId>whatnot-bom</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Whatnot BOM</name>
  <description>The versions of Whatnot's artifacts, and of the libraries that the SDK was tested with. The build uses the same.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <properties>
    <!-- The version of all artifacts. The samples and the manual show it too, and DocumentsTest compares them with this one. -->
    <revision>0.8.0-SNAPSHOT</revision>
    <netty.version>4.2.22.Final</netty.version>
    <!-- Compiled against 4.37, the generated code calls a method that the versions of Spring Boot lack. -->
    <protobuf.version>4.36.2</protobuf.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-client-sdk</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-cache</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-hibernate</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-hessian</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-opentelemetry</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-testing</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-raft-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-all</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-etcd</artifactId><version>${project.version}</version></dependency>

      <!-- Of several managed versions the first wins, so the BOMs come first. -->
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.8.0-jre</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.15.0</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <!-- For "./mvnw spotless:apply", Maven looks the plugin up in each module, also in this one. -->
        <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version></plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <!-- An installed pom must have the version in place of the property. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <!-- From 1.10 on, it ignores the pom that the shade plugin has reduced, so whatnot-all would depend on its own parts. -->
        <version>1.9.0</version>
        <configuration>
          <flattenMode>resolveCiFriendliesOnly</flattenMode>
          <updatePomFile>true</updatePomFile>
          <outputDirectory>${project.build.directory}</outputDirectory>
          <flattenedPomFilename>published-pom.xml</flattenedPomFilename>
        </configuration>
        <executions>
          <execution><id>flatten</id><phase>verify</phase><goals><goal>flatten</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
