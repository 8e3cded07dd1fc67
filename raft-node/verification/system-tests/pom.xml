<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.whatnot</groupId>
    <artifactId>whatnot-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>whatnot-system-tests</artifactId>
  <packaging>pom</packaging>
  <name>Whatnot system tests</name>
  <description>The tests that start processes or whole clusters, and the programs behind scripts/faults and the scripts/checks.</description>

  <properties>
    <!-- Only an upper bound: TestBudget decides how many classes run at once. -->
    <tests.jvms>5</tests.jvms>
    <tests.compiler>-XX:+UnlockDiagnosticVMOptions -XX:-DisplayVMOutput -XX:CompilerDirectivesFile=src/test/resources/compiler-directives.json</tests.compiler>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-raft-node</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-etcd</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-cli</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-cache</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-opentelemetry</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-core</artifactId><type>test-jar</type><scope>test</scope></dependency>

    <!-- What a node in a process of its own has besides the library. -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>test</scope></dependency>

    <!-- For Peers.jdbc. scripts/checks/jdbc-peers runs the tests with the databases that need a server. -->
    <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><version>7.1.0</version><scope>test</scope></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>42.7.15</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><version>4.0.0</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>

    <!-- The independent client and server of gRPC. -->
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId><scope>test</scope></dependency>

    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-testing</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <testResources>
      <testResource><directory>../../src/test/resources</directory><includes><include>fuzz/tls-handshake.txt</include></includes></testResource>
    </testResources>
    <!-- The module has no jar, so Maven runs only these steps. -->
    <plugins>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution><id>default-testResources</id><phase>process-test-resources</phase><goals><goal>testResources</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution><id>default-testCompile</id><phase>test-compile</phase><goals><goal>testCompile</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- H2 reads this once, so a test can't set it. -->
          <systemPropertyVariables><h2.bindAddress>127.0.0.1</h2.bindAddress></systemPropertyVariables>
        </configuration>
        <executions>
          <execution><id>default-test</id><phase>test</phase><goals><goal>test</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>full-size</id>
      <activation><property><name>tests.full</name></property></activation>
      <properties>
        <tests.compiler>-XX:TieredStopAtLevel=4</tests.compiler>
      </properties>
    </profile>
  </profiles>
</project>
