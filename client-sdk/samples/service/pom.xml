<?xml version="1.0" encoding="UTF-8"?>
<!-- A Spring Boot service whose instances are the cluster. scripts/checks/elastic runs it in Kubernetes, with the artifacts that
     "./mvnw install" installed. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>
  <groupId>com.example</groupId>
  <artifactId>service</artifactId>
  <version>1.0</version>

  <properties>
    <java.version>25</java.version>
    <whatnot.version>0.8.0-SNAPSHOT</whatnot.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.whatnot</groupId>
      <artifactId>whatnot-spring-boot-starter</artifactId>
      <version>${whatnot.version}</version>
    </dependency>
    <dependency>
      <groupId>io.whatnot</groupId>
      <artifactId>whatnot-embedded</artifactId>
      <version>${whatnot.version}</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webmvc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
    </dependency>
  </dependencies>

  <build>
    <finalName>service</finalName>
    <plugins>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>process-aot</id>
            <goals><goal>process-aot</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
