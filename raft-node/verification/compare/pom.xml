<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.whatnot</groupId>
    <artifactId>whatnot-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>whatnot-compare</artifactId>
  <name>Whatnot comparison</name>
  <description>The program behind scripts/compare. Only the profile "compare" builds it.</description>

  <properties>
    <module.name>io.whatnot.compare</module.name>
    <!-- The last version whose cache for Hibernate can be resolved. -->
    <infinispan.version>16.1.0</infinispan.version>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- The peers' clients disagree on the versions of their libraries. The parent fixes those that Whatnot's client uses. -->
    <enforcer.skip>true</enforcer.skip>
  </properties>

  <dependencies>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-client-sdk</artifactId></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-cache</artifactId></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-samples</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-embedded</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-etcd</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-cli</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>runtime</scope></dependency>

    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>${jetcd.version}</version></dependency>
    <dependency>
      <groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>3.10.0</version>
      <exclusions>
        <exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>ch.qos.logback</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.apache.curator</groupId><artifactId>curator-recipes</artifactId><version>5.9.0</version></dependency>
    <!-- ZooKeeper's servers need these two. -->
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>1.1.10.13</version><scope>runtime</scope></dependency>
    <!-- The last open-source version with the CP subsystem. -->
    <dependency><groupId>com.hazelcast</groupId><artifactId>hazelcast</artifactId><version>5.4.0</version></dependency>
    <!-- Spring Data Redis 3 does not work with Lettuce 7. -->
    <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><version>6.8.1.RELEASE</version></dependency>
    <dependency><groupId>org.redisson</groupId><artifactId>redisson</artifactId><version>4.9.0</version></dependency>
    <dependency><groupId>org.infinispan</groupId><artifactId>infinispan-core</artifactId><version>${infinispan.version}</version></dependency>
    <!-- The compiler warns without them. -->
    <dependency><groupId>org.infinispan</groupId><artifactId>infinispan-component-annotations</artifactId><version>${infinispan.version}</version><scope>provided</scope></dependency>

    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-autoconfigure</artifactId><version>3.5.16</version></dependency>
    <dependency><groupId>org.springframework</groupId><artifactId>spring-jdbc</artifactId><version>6.2.19</version></dependency>
    <dependency><groupId>org.springframework</groupId><artifactId>spring-orm</artifactId><version>6.2.19</version></dependency>
    <dependency><groupId>org.springframework</groupId><artifactId>spring-web</artifactId><version>6.2.19</version></dependency>
    <dependency><groupId>org.springframework.data</groupId><artifactId>spring-data-redis</artifactId><version>3.5.5</version></dependency>

    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-hibernate</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-core</artifactId><version>7.4.18.Final</version></dependency>
    <dependency><groupId>org.infinispan</groupId><artifactId>infinispan-hibernate-cache-v66</artifactId><version>${infinispan.version}</version></dependency>
    <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><version>7.1.0</version></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>42.7.15</version><scope>runtime</scope></dependency>

    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
