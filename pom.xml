<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <!-- The versions that users get are those that are tested here. -->
    <groupId>io.whatnot</groupId>
    <artifactId>whatnot-bom</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>client-sdk/bom/pom.xml</relativePath>
  </parent>
  <artifactId>whatnot-parent</artifactId>
  <packaging>pom</packaging>
  <name>Whatnot</name>
  <description>A Raft-replicated coordination service held in memory: namespaces, leases that stop others' writes, watches.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <module>client-sdk/bom</module>
    <module>core</module>
    <module>client-sdk/integrations/opentelemetry</module>
    <module>client-sdk</module>
    <module>client-sdk/testing</module>
    <module>client-sdk/cache</module>
    <module>client-sdk/integrations/hibernate</module>
    <module>raft-node</module>
    <module>raft-node/embedded</module>
    <module>client-sdk/integrations/hessian</module>
    <module>client-sdk/integrations/spring</module>
    <module>client-sdk/all</module>
    <module>client-sdk/cli</module>
    <module>client-sdk/samples</module>
    <module>raft-node/verification/api-check</module>
    <module>raft-node/verification/system-tests</module>
    <module>conf/package</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <warnings.fail>true</warnings.fail>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <jraft.version>1.4.1</jraft.version>
    <bolt.version>1.6.12</bolt.version>
    <hessian.version>3.5.6</hessian.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <!-- Generated code needs a library that is no older than its generator, and an application's BOM chooses the library.
         So these are the oldest versions that the SDK supports. A node in an application needs a newer protobuf, for JRaft.
         client-sdk/samples/check runs with both. -->
    <protobuf.oldest.version>4.28.3</protobuf.oldest.version>
    <grpc.oldest.version>1.80.0</grpc.oldest.version>
    <slf4j.version>2.0.20</slf4j.version>
    <jspecify.version>1.0.1</jspecify.version>
    <snakeyaml.version>3.2</snakeyaml.version>
    <jackson.version>3.2.4</jackson.version>
    <nimbus.version>10.10</nimbus.version>
    <tcnative.version>2.0.84.Final</tcnative.version>
    <scalecube.version>2.7.10</scalecube.version>
    <reactor.version>3.8.8</reactor.version>
    <micrometer.version>1.17.2</micrometer.version>
    <prometheus.version>1.7.0</prometheus.version>
    <opentelemetry.version>1.66.0</opentelemetry.version>
    <!-- The WebJars of 10.26.5 to 10.28.1 have CVE-2026-22028. .lint/package.json has the same version, for its types. -->
    <preact.version>10.26.4</preact.version>
    <htm.version>3.1.1</htm.version>
    <!-- The oldest that is supported. scripts/checks/hibernate also runs the tests with 7. -->
    <hibernate.version>6.6.53.Final</hibernate.version>
    <!-- Spring Boot sets its own version, so use only what Caffeine 3.1 has. -->
    <caffeine.version>3.2.2</caffeine.version>
    <picocli.version>4.7.7</picocli.version>
    <jline.version>3.30.17</jline.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <archunit.version>1.5.0</archunit.version>
    <selenium.version>4.49.0</selenium.version>
    <h2.version>2.3.232</h2.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jetcd.version>0.8.7</jetcd.version>
    <jmh.version>1.37</jmh.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <palantir.version>2.103.0</palantir.version>
    <!-- The paths that Error Prone leaves out; scripts/lint can add more. -->
    <lint.excluded>.*/target/generated-.*</lint.excluded>
    <test.output.redirected>true</test.output.redirected>
    <test.jvm.args></test.jvm.args>
    <tests.heap></tests.heap>
    <!-- JUnit tags; docs/contributors/testing.md says what runs these tests. -->
    <tests.excluded>slow,database,faults,releases,thorough,benchmark</tests.excluded>
    <!-- A small module needs only one JVM for its test classes. A large one has one or more for each core, and TestBudget limits them. -->
    <tests.jvms>1</tests.jvms>
    <!-- Slow classes should start early, so that short ones fill the gaps at the end. -->
    <tests.order>alphabetical</tests.order>
    <!-- Quick tests end before Java's second compiler has paid for its time. -->
    <tests.compiler>-XX:TieredStopAtLevel=1</tests.compiler>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.whatnot</groupId><artifactId>whatnot-core</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-bom</artifactId><version>${opentelemetry.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-bom</artifactId><version>${testcontainers.version}</version><type>pom</type><scope>import</scope></dependency>

      <!-- Consensus. Bolt without netty-all, which is of 2019; Hessian 3.5.6 has the longer deny list, whatever the numbers say. -->
      <dependency><groupId>com.alipay.sofa</groupId><artifactId>jraft-core</artifactId><version>${jraft.version}</version></dependency>
      <dependency>
        <groupId>com.alipay.sofa</groupId><artifactId>bolt</artifactId><version>${bolt.version}</version>
        <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-all</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>com.alipay.sofa</groupId><artifactId>hessian</artifactId><version>${hessian.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>com.lmax</groupId><artifactId>disruptor</artifactId><version>4.0.0</version></dependency>
      <dependency><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId><version>5.18.1</version></dependency>
      <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><version>9.11.1</version></dependency>
      <dependency><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId><version>4.0.7</version></dependency>
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>4.2.40</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>3.22.0</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>2.20.0</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>2.52.0</version></dependency>

      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>
      <dependency>
        <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${tcnative.version}</version><classifier>linux-x86_64</classifier>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-classes</artifactId><version>${tcnative.version}</version></dependency>
      <dependency><groupId>io.scalecube</groupId><artifactId>scalecube-cluster</artifactId><version>${scalecube.version}</version></dependency>
      <dependency><groupId>io.projectreactor</groupId><artifactId>reactor-core</artifactId><version>${reactor.version}</version></dependency>
      <dependency>
        <groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId><version>${micrometer.version}</version>
        <exclusions><exclusion><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-formats</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-model</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><version>${preact.version}</version></dependency>
      <dependency><groupId>org.mvnpm</groupId><artifactId>htm</artifactId><version>${htm.version}</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></dependency>
      <dependency><groupId>net.ttddyy</groupId><artifactId>datasource-proxy</artifactId><version>1.11.0</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>

      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><version>${selenium.version}</version></dependency>
      <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><version>${h2.version}</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>${jazzer.version}</version></dependency>
      <dependency><groupId>io.etcd</groupId><artifactId>jetcd-grpc</artifactId><version>${jetcd.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.4.2</version>
          <configuration>
            <archive><manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest></archive>
          </configuration>
          <executions>
            <execution>
              <!-- Only the main jar is a module: a jar of tests has the same packages. -->
              <id>default-jar</id>
              <configuration>
                <archive><manifestEntries><Automatic-Module-Name>${module.name}</Automatic-Module-Name></manifestEntries></archive>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.4.0</version>
          <executions>
            <execution><goals><goal>jar-no-fork</goal></goals></execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
          <executions>
            <execution>
              <id>libraries</id>
              <phase>prepare-package</phase>
              <goals><goal>makeBom</goal></goals>
              <configuration>
                <outputFormat>json</outputFormat>
                <outputName>sbom</outputName>
                <!-- Otherwise each build would make another file. -->
                <includeBomSerialNumber>false</includeBomSerialNumber>
                <includeTestScope>false</includeTestScope>
                <skipAttach>true</skipAttach>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><artifactId>maven-site-plugin</artifactId><version>3.21.0</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>3.10.3</version>
          <configuration>
            <protocVersion>${protobuf.oldest.version}</protocVersion>
            <binaryMavenPlugins>
              <binaryMavenPlugin>
                <groupId>io.grpc</groupId>
                <artifactId>protoc-gen-grpc-java</artifactId>
                <version>${grpc.oldest.version}</version>
                <options>@generated=omit</options>
              </binaryMavenPlugin>
            </binaryMavenPlugins>
          </configuration>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <configuration>
            <java>
              <palantirJavaFormat><version>${palantir.version}</version></palantirJavaFormat>
              <removeUnusedImports/>
            </java>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <failOnWarning>${warnings.fail}</failOnWarning>
            <compilerArgs>
              <arg>-Xlint:all,-processing,-classfile</arg>
              <!-- By default, the first run of each concatenation generates classes, which slows down a start. -->
              <arg>-XDstringConcat=inline</arg>
              <arg>-XDcompilePolicy=simple</arg>
              <arg>--should-stop=ifError=FLOW</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>-XX:-OmitStackTraceInFastThrow -XX:+UseParallelGC -Xmn256m ${tests.heap} ${tests.compiler} ${test.jvm.args}</argLine>
            <runOrder>${tests.order}</runOrder>
            <forkCount>${tests.jvms}</forkCount>
            <excludedGroups>${tests.excluded}</excludedGroups>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>${test.output.redirected}</redirectTestOutputToFile>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <id>whole-tree</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <dependencyConvergence/>
                <requireUpperBoundDeps/>
                <banDuplicatePomDependencyVersions/>
                <requireMavenVersion><version>[3.8.6,)</version></requireMavenVersion>
                <requireJavaVersion><version>[17,)</version></requireJavaVersion>
                <bannedDependencies>
                  <excludes>
                    <exclude>log4j:log4j</exclude>
                    <exclude>io.netty:netty-all</exclude>
                    <exclude>com.caucho:hessian</exclude>
                    <exclude>net.jqwik</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- for scripts that run classes of the tests -->
            <id>test-class-path</id>
            <phase>test-compile</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>test</includeScope>
              <outputFile>${project.build.directory}/test-class-path</outputFile>
              <!-- Its time tells the scripts when the tests were compiled. -->
              <regenerateFile>true</regenerateFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- For scripts/compare. No other build needs the libraries of Whatnot's peers. -->
      <id>compare</id>
      <modules><module>raft-node/verification/compare</module></modules>
    </profile>
    <profile>
      <!-- Random and exhaustive tests at their full size; see TestSize. -->
      <id>full-size</id>
      <activation><property><name>tests.full</name></property></activation>
      <properties>
        <tests.compiler>-XX:TieredStopAtLevel=4</tests.compiler>
        <!-- A heap that grows does so by full collections. With three large logs in one JVM, they outlast an election. -->
        <tests.heap>-Xms2g</tests.heap>
      </properties>
    </profile>
    <profile>
      <!-- The format, Error Prone and NullAway, for scripts/lint. They take longer than the compiler. -->
      <id>lint</id>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution><goals><goal>check</goal></goals><phase>validate</phase></execution>
            </executions>
          </plugin>
          <plugin>
            <!-- Error Prone sees only what is compiled. So Maven must forget what it has compiled without it. -->
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>compile-everything</id>
                <phase>initialize</phase>
                <goals><goal>clean</goal></goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.directory}</directory>
                      <includes><include>classes/**/*.class</include><include>test-classes/**/*.class</include></includes>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-Xplugin:ErrorProne -XepExcludedPaths:${lint.excluded} -Xep:PackageLocation:ERROR -Xep:NullAway:ERROR -Xep:FutureReturnValueIgnored:OFF -XepOpt:NullAway:AnnotatedPackages=io.whatnot -XepOpt:NullAway:UnannotatedSubPackages=io.whatnot.core.protocol.(v1|log),io.whatnot.node.raft.v1,io.whatnot.node.port.etcd.v3 -XepOpt:NullAway:JSpecifyMode=false</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                  <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- A newer javac may warn of what nobody could know of; whoever just wants to build is not to be stopped by that. -->
      <id>newer-javac</id>
      <activation><jdk>[18,)</jdk></activation>
      <properties>
        <warnings.fail>false</warnings.fail>
      </properties>
    </profile>
    <profile>
      <!-- What javac and the libraries' natives want to be told from JDK 24 on. -->
      <id>newer-jdk</id>
      <activation><jdk>[24,)</jdk></activation>
      <properties>
        <test.jvm.args>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</test.jvm.args>
      </properties>
    </profile>
  </profiles>
</project>
