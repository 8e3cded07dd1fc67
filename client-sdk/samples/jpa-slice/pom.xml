<?xml version="1.0" encoding="UTF-8"?>
<!-- The @DataJpaTest of an application with the whatnot-all that "./mvnw install" installed. -Dspring-boot.version names the version of
     Spring Boot, and -Pboot-3 or -Pboot-4 its line, because the annotation has moved. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>jpa-slice</artifactId>
  <version>1.0</version>

  <properties>
    <spring-boot.version>4.2.1</spring-boot.version>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-dependencies</artifactId><version>${spring-boot.version}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-all</artifactId><version>0.8.0-SNAPSHOT</version></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-data-jpa</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>${test.starter}</artifactId><version>${spring-boot.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration><testExcludes><exclude>**/${other.line}Test.java</exclude></testExcludes></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <argLine>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</argLine>
          <failIfNoTests>true</failIfNoTests>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>boot-3</id>
      <properties><test.starter>spring-boot-starter-test</test.starter><other.line>Boot4</other.line></properties>
    </profile>
    <profile>
      <id>boot-4</id>
      <activation><activeByDefault>true</activeByDefault></activation>
      <properties><test.starter>spring-boot-starter-data-jpa-test</test.starter><other.line>Boot3</other.line></properties>
    </profile>
  </profiles>
</project>
