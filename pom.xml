<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.rtmlocks</groupId>
  <artifactId>rtm-locks</artifactId>
  <version>2.1.0</version>
  <name>rtm-locks</name>
  <description>A distributed lock service for browser applications.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Fixed, so that equal sources give an equal jar. -->
    <project.build.outputTimestamp>1980-01-01T00:00:02Z</project.build.outputTimestamp>

    <!-- Versions that are needed more than once, here or in src/main/poms. -->
    <jackson.version>3.3.1</jackson.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <micrometer.version>1.18.1</micrometer.version>
    <microraft.version>0.9</microraft.version>
    <nimbus.version>11.0</nimbus.version>
    <slf4j.version>2.0.20</slf4j.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <vertx.version>5.2.5</vertx.version>
    <spring.version>7.1.1</spring.version>
    <spring.boot.version>4.2.1</spring.boot.version>
    <spring.integration.version>7.2.1</spring.integration.version>
    <shedlock.version>7.13.0</shedlock.version>
    <surefire.version>3.7.0</surefire.version>

    <!-- The profiles change these. Only -Pall analyzes the code, because those tools break with each new JDK.
         A compiler argument cannot be empty, so -proc:none stands for "no analysis". -->
    <nullaway>-Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.rtmlocks</nullaway>
    <analysis.main>-proc:none</analysis.main>
    <analysis.tests>-proc:none</analysis.tests>
    <forbiddenapis.skip>true</forbiddenapis.skip>
    <excludedGroups>browser,root,external,process,mutation,slow</excludedGroups>
    <rtm.size>quick</rtm.size>
    <bundles.phase>generate-resources</bundles.phase>
    <javadoc.phase>install</javadoc.phase>
    <archive.phase>none</archive.phase>
    <sbom.phase>none</sbom.phase>

    <!-- More JVMs than cores, because many tests wait for browsers or real time. FreePorts has a range of ports for each. -->
    <test.jvm.count>4</test.jvm.count>
    <!-- Fewer, because each runs a real cluster, whose nodes take a starved leader for a dead one. -->
    <it.jvm.count>3</it.jvm.count>
    <!-- Ends a test JVM that hangs. It covers all classes that the JVM runs, on a slow machine too. Set it to 0 for a long search. -->
    <test.jvm.timeoutSeconds>10800</test.jvm.timeoutSeconds>
    <!-- Most test code runs too briefly to repay the optimizing compiler. Leave this empty for a long search. -->
    <test.jvm.compiler>-XX:TieredStopAtLevel=1</test.jvm.compiler>
    <!-- Generous from the start, or the JVM runs a full collection whenever loaded classes fill their space. -->
    <test.jvm.memory>-Xms512m -Xmx1g -XX:MetaspaceSize=512m -XX:ReservedCodeCacheSize=200m -XX:+UseSerialGC</test.jvm.memory>
    <!-- Imitates another machine, as in -Dtest.jvm.cores=8. The default stands for the cores of this one. -->
    <test.jvm.cores>-1</test.jvm.cores>
    <!-- Options that only Linux has. -->
    <test.jvm.linux/>
    <!-- As in the program: the access of its manifest for Netty and Hazelcast, and the cheap in-memory key stores of NodeProcess. -->
    <test.jvm.program>--enable-native-access=ALL-UNNAMED --add-exports java.base/jdk.internal.ref=ALL-UNNAMED --add-opens java.base/java.lang=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED --add-opens java.management/sun.management=ALL-UNNAMED --add-opens jdk.management/com.sun.management.internal=ALL-UNNAMED -Dkeystore.pkcs12.keyPbeIterationCount=1</test.jvm.program>
    <test.reports>${project.build.directory}</test.reports>
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <test.jvm.arguments>-XX:ActiveProcessorCount=${test.jvm.cores} ${test.jvm.memory} ${test.jvm.linux} ${test.jvm.compiler} ${test.jvm.program} -Drtm.size=${rtm.size}</test.jvm.arguments>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <!-- Netty stays on the minor version that Vert.x is built with. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>4.2.22.Final</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>tools.jackson.core</groupId>
        <artifactId>jackson-core</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-dependencies</artifactId>
        <version>${vertx.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- Another minor version rules out a rolling upgrade: see src/docs/internals/contributing.md. -->
      <dependency>
        <groupId>com.hazelcast</groupId>
        <artifactId>hazelcast</artifactId>
        <version>5.7.0</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Vert.x loads classes of QUIC and of its authentication library on ordinary requests, so those have to stay. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-core</artifactId>
      <exclusions>
        <!-- Vert.x would bring Jackson 2 and data binding too, but the service needs only Jackson 3's parser and generator. -->
        <exclusion>
          <groupId>com.fasterxml.jackson.core</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>tools.jackson.core</groupId>
          <artifactId>jackson-databind</artifactId>
        </exclusion>
        <!-- Outbound requests use only HTTP proxies. -->
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>netty-codec-socks</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-web</artifactId>
      <!-- The service uses only the router: no templates, error pages or SockJS. -->
      <exclusions>
        <exclusion>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-web-common</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-bridge-common</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-eventbus-bridge-common</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-hazelcast</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-aarch_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-classes-epoll</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <version>${micrometer.version}</version>
      <!-- Metrics are served as text, with fixed buckets: no Protocol Buffers, percentiles or observations. -->
      <exclusions>
        <exclusion>
          <groupId>io.prometheus</groupId>
          <artifactId>prometheus-metrics-exposition-formats</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.hdrhistogram</groupId>
          <artifactId>HdrHistogram</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.micrometer</groupId>
          <artifactId>micrometer-observation</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
      <version>1.10.0</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
      <version>${snakeyaml.version}</version>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <version>4.7.7</version>
    </dependency>
    <dependency>
      <groupId>io.microraft</groupId>
      <artifactId>microraft</artifactId>
      <version>${microraft.version}</version>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <version>1.6.10</version>
    </dependency>
    <dependency>
      <groupId>com.nimbusds</groupId>
      <artifactId>nimbus-jose-jwt</artifactId>
      <version>${nimbus.version}</version>
    </dependency>
    <dependency>
      <groupId>org.java-websocket</groupId>
      <artifactId>Java-WebSocket</artifactId>
      <version>1.6.1</version>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
    </dependency>

    <!-- Only for src/main/integrations: a program that uses an integration already has its library. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-autoconfigure</artifactId>
      <version>${spring.boot.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.integration</groupId>
      <artifactId>spring-integration-core</artifactId>
      <version>${spring.integration.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-core</artifactId>
      <version>${shedlock.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>rtm-locks</finalName>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>web-demo</directory>
        <targetPath>web-demo</targetPath>
      </resource>
      <resource>
        <directory>conf</directory>
        <targetPath>conf</targetPath>
        <includes>
          <include>rtm-locks.yaml</include>
          <include>logback.xml</include>
        </includes>
      </resource>
      <!-- The POMs and READMEs of the jars for apps. -->
      <resource>
        <directory>src/main/poms</directory>
        <filtering>true</filtering>
        <targetPath>META-INF/maven/io.rtmlocks</targetPath>
      </resource>
    </resources>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[25,)</version></requireJavaVersion>
                <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
                <dependencyConvergence/>
                <banDynamicVersions/>
                <bannedDependencies>
                  <excludes>
                    <!-- Binding JSON to classes has no place in a server that reads frames from strangers. -->
                    <exclude>*:jackson-databind:*:jar:compile</exclude>
                    <exclude>*:jackson-databind:*:jar:runtime</exclude>
                    <!-- Versions with known vulnerabilities: CVE-2026-102467, CVE-2026-107726, CVE-2022-1471 and others. -->
                    <exclude>io.vertx:vertx-core:(,5.1.10)</exclude>
                    <exclude>com.hazelcast:hazelcast:(,5.7.0)</exclude>
                    <exclude>org.yaml:snakeyaml:(,2.0)</exclude>
                    <exclude>ch.qos.logback:*:(,1.5.32)</exclude>
                    <exclude>log4j:log4j</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>npm-ci</id>
            <phase>initialize</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target><ant antfile="src/build/tasks.xml" target="npm-ci"/></target>
            </configuration>
          </execution>
          <execution>
            <id>sdk-and-manual</id>
            <phase>${bundles.phase}</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target><ant antfile="src/build/tasks.xml" inheritRefs="true"><target name="sdk"/><target name="manual"/></ant></target>
            </configuration>
          </execution>
          <execution>
            <id>jars-for-apps</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target><ant antfile="src/build/tasks.xml" target="jars-for-apps" inheritRefs="true"/></target>
            </configuration>
          </execution>
          <!-- After the bill of materials has been written, and before it is put into the jar. -->
          <execution>
            <id>complete-sbom</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target><ant antfile="src/build/tasks.xml" target="complete-sbom" inheritRefs="true"/></target>
            </configuration>
          </execution>
          <execution>
            <id>archive</id>
            <phase>${archive.phase}</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target><ant antfile="src/build/tasks.xml" target="archive" inheritRefs="true"/></target>
            </configuration>
          </execution>
          <execution>
            <id>sources-and-javadoc</id>
            <phase>${javadoc.phase}</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target><ant antfile="src/build/tasks.xml" target="sources-and-javadoc" inheritRefs="true"/></target>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <compilerArgs>
            <arg>-Xlint:all,-processing,-serial,-classfile</arg>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
          </compilerArgs>
        </configuration>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <compileSourceRoots>
                <root>${project.basedir}/src/main/java</root>
                <root>${project.basedir}/src/main/integrations</root>
              </compileSourceRoots>
              <compilerArgs combine.children="append">
                <arg>-Xdoclint:reference/private</arg>
                <arg>${analysis.main}</arg>
              </compilerArgs>
            </configuration>
          </execution>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compileSourceRoots>
                <root>${project.basedir}/src/test/java</root>
                <root>${project.basedir}/src/test/integrations</root>
                <root>${project.basedir}/src/bench/java</root>
              </compileSourceRoots>
              <compilerArgs combine.children="append">
                <arg>-Xlint:-try</arg>
                <arg>${analysis.tests}</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- Refuses calls that use the machine's locale, time zone or character set. -->
      <plugin>
        <groupId>de.thetaphi</groupId>
        <artifactId>forbiddenapis</artifactId>
        <version>3.11</version>
        <configuration>
          <bundledSignatures>jdk-unsafe</bundledSignatures>
          <signaturesFiles>src/build/linters/forbidden-apis.txt</signaturesFiles>
          <suppressAnnotations>**.LogLines$InLocalTime</suppressAnnotations>
        </configuration>
        <executions>
          <execution>
            <phase>process-classes</phase>
            <goals><goal>check</goal></goals>
          </execution>
        </executions>
      </plugin>

      <!-- Surefire runs *Test. Failsafe then runs *IT, which need the jar or a real cluster. Properties given to mvn reach both. -->
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${surefire.version}</version>
        <configuration>
          <includes>**/*Test.java</includes>
          <forkCount>${test.jvm.count}</forkCount>
          <!-- The classes that wait for browsers and commands start early, so that no core idles at the end. -->
          <runOrder>alphabetical</runOrder>
          <argLine>${test.jvm.arguments} -Drtm.test.fork=${surefire.forkNumber}</argLine>
          <reportsDirectory>${test.reports}/surefire-reports</reportsDirectory>
          <forkedProcessTimeoutInSeconds>${test.jvm.timeoutSeconds}</forkedProcessTimeoutInSeconds>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>${surefire.version}</version>
        <configuration>
          <forkCount>${it.jvm.count}</forkCount>
          <!-- The short tests of the jar come last. -->
          <runOrder>reversealphabetical</runOrder>
          <!-- Not the shaded jar, which would put every dependency on the class path twice. -->
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <argLine>${test.jvm.arguments} -Drtm.test.fork=${surefire.forkNumber}</argLine>
          <reportsDirectory>${test.reports}/failsafe-reports</reportsDirectory>
          <summaryFile>${test.reports}/failsafe-reports/failsafe-summary.xml</summaryFile>
          <forkedProcessTimeoutInSeconds>${test.jvm.timeoutSeconds}</forkedProcessTimeoutInSeconds>
        </configuration>
        <executions>
          <execution>
            <goals><goal>integration-test</goal><goal>verify</goal></goals>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <lineEndings>UNIX</lineEndings>
          <java>
            <includes>
              <include>src/*/java/**/*.java</include>
              <include>src/*/integrations/**/*.java</include>
            </includes>
            <palantirJavaFormat><version>2.103.0</version></palantirJavaFormat>
            <licenseHeader><content>// SPDX-License-Identifier: Apache-2.0</content></licenseHeader>
          </java>
        </configuration>
      </plugin>

      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <!-- Each library's files get a folder of their own, because many of them have the same name. -->
          <useSubDirectoryPerArtifact>true</useSubDirectoryPerArtifact>
          <stripVersion>true</stripVersion>
          <stripType>true</stripType>
          <overWriteReleases>true</overWriteReleases>
          <!-- For `mvn dependency:build-classpath`, which the benchmarks need. -->
          <outputFile>${project.build.directory}/test-classpath.txt</outputFile>
        </configuration>
        <executions>
          <execution>
            <id>licences</id>
            <phase>prepare-package</phase>
            <goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includes>*LICENSE*,THIRD-PARTY*,META-INF/*LICENSE*,META-INF/*NOTICE*</includes>
              <outputDirectory>${project.build.outputDirectory}/META-INF/licenses</outputDirectory>
              <fileMappers><mapper implementation="org.codehaus.plexus.components.io.filemappers.FlattenFileMapper"/></fileMappers>
            </configuration>
          </execution>
          <!-- Scanners find libraries by these files. -->
          <execution>
            <id>library-versions</id>
            <phase>prepare-package</phase>
            <goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeArtifactIds>hazelcast</excludeArtifactIds>
              <includes>META-INF/maven/**/pom.properties</includes>
              <outputDirectory>${project.build.outputDirectory}/META-INF/libraries</outputDirectory>
            </configuration>
          </execution>
          <!-- Only those of Hazelcast's embedded libraries that the shade plugin keeps. -->
          <execution>
            <id>hazelcast-versions</id>
            <phase>prepare-package</phase>
            <goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeArtifactIds>hazelcast</includeArtifactIds>
              <includes>**/com.hazelcast/*/pom.properties,**/tools.jackson.jr/*/pom.properties,**/tools.jackson.core/jackson-core/pom.properties</includes>
              <outputDirectory>${project.build.outputDirectory}/META-INF/libraries</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- The bill of materials, target/rtm-locks-sbom.json. Maven skips it when it is offline. -->
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <version>2.9.3</version>
        <executions>
          <execution>
            <phase>${sbom.phase}</phase>
            <goals><goal>makeBom</goal></goals>
            <configuration>
              <projectType>application</projectType>
              <outputName>rtm-locks-sbom</outputName>
              <outputFormat>json</outputFormat>
              <includeProvidedScope>false</includeProvidedScope>
              <includeBomSerialNumber>false</includeBomSerialNumber>
              <skipAttach>true</skipAttach>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration>
          <outputDirectory>${project.basedir}/target</outputDirectory>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <!-- The client jar. Its libraries have other packages, so that they cannot conflict with a program's own. -->
          <execution>
            <id>client</id>
            <goals><goal>shade</goal></goals>
            <configuration>
              <finalName>rtm-locks-client</finalName>
              <outputDirectory>${project.basedir}/target</outputDirectory>
              <shadedArtifactAttached>true</shadedArtifactAttached>
              <shadedClassifierName>client</shadedClassifierName>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>tools.jackson.core:jackson-core</include>
                  <include>com.nimbusds:nimbus-jose-jwt</include>
                  <include>org.java-websocket:Java-WebSocket</include>
                  <include>org.slf4j:slf4j-api</include>
                </includes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>tools.jackson.core</pattern>
                  <shadedPattern>io.rtmlocks.client.shaded.jackson</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.java_websocket</pattern>
                  <shadedPattern>io.rtmlocks.client.shaded.websocket</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.slf4j</pattern>
                  <shadedPattern>io.rtmlocks.client.shaded.slf4j</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.nimbusds</pattern>
                  <shadedPattern>io.rtmlocks.client.shaded.nimbus</shadedPattern>
                </relocation>
                <!-- The code that the backend shares with the service. The testing jar and the node have these packages too. -->
                <relocation>
                  <pattern>io.rtmlocks.</pattern>
                  <shadedPattern>io.rtmlocks.client.shaded.</shadedPattern>
                  <includes>io.rtmlocks.auth.**,io.rtmlocks.lock.**,io.rtmlocks.support.**,io.rtmlocks.wire.**</includes>
                </relocation>
                <!-- System properties such as slf4j.provider are meant for the program's own SLF4J. -->
                <relocation>
                  <pattern>^slf4j[.]</pattern>
                  <shadedPattern>io.rtmlocks.client.shaded.slf4j.</shadedPattern>
                  <rawString>true</rawString>
                </relocation>
              </relocations>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <includes>
                    <include>%regex[(com|org|tools)/.*]</include>
                    <include>io/rtmlocks/client/**</include>
                    <include>io/rtmlocks/backend/**</include>
                    <include>io/rtmlocks/boot/**</include>
                    <include>META-INF/spring/**</include>
                    <include>%regex[io/rtmlocks/auth/(ClaimRules|Ed25519Signatures|LocksMax|LoginRefusedException|ProviderRules|RequiredClaim|Right|Rights|RightsRule|Ticket|Token(Algorithm|Builder|Key|Verifier)|WebhookSecrets)[$.].*]</include>
                    <include>io/rtmlocks/lock/model/**</include>
                    <include>io/rtmlocks/lock/version/**</include>
                    <include>%regex[io/rtmlocks/support/text/(?!TextFile).*]</include>
                    <include>%regex[io/rtmlocks/wire/(ErrorCode|LockPath|NameRules)[$.].*]</include>
                    <include>io/rtmlocks/support/time/BootClock.*</include>
                    <include>META-INF/maven/io.rtmlocks/rtm-locks-client/pom.xml</include>
                    <include>META-INF/licenses/jackson-core/**</include>
                    <include>META-INF/libraries/jackson-core/**</include>
                    <include>META-INF/*/Java-WebSocket/**</include>
                    <include>META-INF/*/slf4j-api/**</include>
                    <include>META-INF/*/nimbus-jose-jwt/**</include>
                  </includes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <manifestEntries>
                    <Automatic-Module-Name>io.rtmlocks.client</Automatic-Module-Name>
                    <Implementation-Version>${project.version}</Implementation-Version>
                  </manifestEntries>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/LICENSE</resource>
                  <file>LICENSE</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/README.md</resource>
                  <file>${project.build.outputDirectory}/META-INF/maven/io.rtmlocks/rtm-locks-client/README.md</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/services/io.rtmlocks.client.shaded.slf4j.spi.SLF4JServiceProvider</resource>
                  <file>src/build/client-slf4j-provider.txt</file>
                </transformer>
              </transformers>
            </configuration>
          </execution>
          <execution>
            <goals><goal>shade</goal></goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>**/module-info.class</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/sbom/**</exclude>
                    <!-- These are in META-INF/libraries and META-INF/licenses. -->
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>*LICENSE*</exclude>
                    <exclude>THIRD-PARTY*</exclude>
                    <exclude>META-INF/*LICENSE*</exclude>
                    <exclude>META-INF/*NOTICE*</exclude>
                  </excludes>
                </filter>
                <!-- Embedded libraries for what the service never uses: YAML configuration, JDBC, Jet and the check of the class path.
                     Nothing uses the two copies of jackson-databind. Hazelcast loads jackson-jr when it starts, so that stays. -->
                <filter>
                  <artifact>com.hazelcast:hazelcast</artifact>
                  <excludes>
                    <exclude>**/com/hazelcast/shaded/com/fasterxml/**</exclude>
                    <exclude>**/com/hazelcast/shaded/com/zaxxer/**</exclude>
                    <exclude>**/com/hazelcast/shaded/io/github/classgraph/**</exclude>
                    <exclude>**/com/hazelcast/shaded/nonapi/**</exclude>
                    <exclude>**/com/hazelcast/shaded/org/everit/**</exclude>
                    <exclude>**/com/hazelcast/shaded/org/json/**</exclude>
                    <exclude>**/com/hazelcast/shaded/org/snakeyaml/**</exclude>
                    <exclude>**/com/hazelcast/shaded/tools/jackson/databind/**</exclude>
                    <exclude>META-INF/services/com.hazelcast.shaded.com.fasterxml.*</exclude>
                    <exclude>META-INF/services/com.hazelcast.shaded.tools.jackson.databind.*</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>io.rtmlocks.Main</mainClass>
                  <manifestEntries>
                    <Implementation-Title>${project.artifactId}</Implementation-Title>
                    <Implementation-Version>${project.version}</Implementation-Version>
                    <Multi-Release>true</Multi-Release>
                    <!-- Without these, the JDK warns about Netty's native library, and Hazelcast about the JDK. -->
                    <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                    <Add-Exports>java.base/jdk.internal.ref</Add-Exports>
                    <Add-Opens>java.base/java.lang java.base/sun.nio.ch java.management/sun.management jdk.management/com.sun.management.internal</Add-Opens>
                    <!-- RaftInternals sets two final fields, about which JDK 26 and later warn. JDK 25 ignores this entry. -->
                    <Enable-Final-Field-Mutation>ALL-UNNAMED</Enable-Final-Field-Mutation>
                  </manifestEntries>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/io.netty.versions.properties</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/LICENSE</resource>
                  <file>LICENSE</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/NOTICE</resource>
                  <file>NOTICE</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/sbom/application.cdx.json</resource>
                  <file>${project.build.directory}/rtm-locks-sbom.json</file>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- The jars for apps are installed with POMs of their own, which list only what each needs. -->
      <plugin>
        <artifactId>maven-install-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>client</id>
            <phase>install</phase>
            <goals><goal>install-file</goal></goals>
            <configuration>
              <file>target/rtm-locks-client.jar</file>
              <sources>target/rtm-locks-client-sources.jar</sources>
              <javadoc>target/rtm-locks-client-javadoc.jar</javadoc>
              <pomFile>${project.build.outputDirectory}/META-INF/maven/io.rtmlocks/rtm-locks-client/pom.xml</pomFile>
            </configuration>
          </execution>
          <execution>
            <id>testing</id>
            <phase>install</phase>
            <goals><goal>install-file</goal></goals>
            <configuration>
              <file>target/rtm-locks-testing.jar</file>
              <sources>target/rtm-locks-testing-sources.jar</sources>
              <javadoc>target/rtm-locks-testing-javadoc.jar</javadoc>
              <pomFile>${project.build.outputDirectory}/META-INF/maven/io.rtmlocks/rtm-locks-testing/pom.xml</pomFile>
            </configuration>
          </execution>
          <execution>
            <id>embedded</id>
            <phase>install</phase>
            <goals><goal>install-file</goal></goals>
            <configuration>
              <file>target/rtm-locks-embedded.jar</file>
              <sources>target/rtm-locks-embedded-sources.jar</sources>
              <javadoc>target/rtm-locks-embedded-javadoc.jar</javadoc>
              <pomFile>${project.build.outputDirectory}/META-INF/maven/io.rtmlocks/rtm-locks-embedded/pom.xml</pomFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Every test with its full number of seeds, and the static analysis. A missing browser, network namespace or server is a failure. -->
    <profile>
      <id>all</id>
      <properties>
        <excludedGroups/>
        <maven.compiler.failOnWarning>true</maven.compiler.failOnWarning>
        <forbiddenapis.skip>false</forbiddenapis.skip>
        <rtm.size>full</rtm.size>
        <test.jvm.count>5</test.jvm.count>
        <!-- Page faults are expensive in virtual machines. -->
        <test.jvm.linux>-XX:+UseTransparentHugePages</test.jvm.linux>
        <analysis.main>-Xplugin:ErrorProne -Xep:StringSplitter:OFF -Xep:MissingSummary:OFF ${nullaway}</analysis.main>
        <analysis.tests>-Xplugin:ErrorProne -XepDisableAllWarnings</analysis.tests>
        <javadoc.phase>verify</javadoc.phase>
        <archive.phase>pre-integration-test</archive.phase>
        <sbom.phase>prepare-package</sbom.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>2.54.0</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>0.14.4</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
          <!-- Only `mvn checkstyle:check -Pall` runs this, as in the stage lint of .ci/run. -->
          <plugin>
            <artifactId>maven-checkstyle-plugin</artifactId>
            <version>3.6.0</version>
            <dependencies>
              <dependency>
                <groupId>com.puppycrawl.tools</groupId>
                <artifactId>checkstyle</artifactId>
                <version>14.6.0</version>
              </dependency>
            </dependencies>
            <configuration>
              <configLocation>src/build/linters/checkstyle.xml</configLocation>
              <sourceDirectories>src/main/java,src/main/integrations,src/test/java,src/test/integrations,src/bench/java</sourceDirectories>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- `mvn -DskipTests -Parchive verify` builds the download with its own Java runtime. -->
    <profile>
      <id>archive</id>
      <properties>
        <archive.phase>pre-integration-test</archive.phase>
        <sbom.phase>prepare-package</sbom.phase>
      </properties>
    </profile>
    <!-- -DskipTests builds only the jars: no static analysis and no test classes. -->
    <profile>
      <id>quick</id>
      <activation>
        <property><name>skipTests</name><value>true</value></property>
      </activation>
      <properties>
        <maven.compiler.failOnWarning>false</maven.compiler.failOnWarning>
        <forbiddenapis.skip>true</forbiddenapis.skip>
        <maven.test.skip>true</maven.test.skip>
        <analysis.main>-proc:none</analysis.main>
      </properties>
      <build>
        <!-- A directory of its own, so that `mvn verify` never reuses classes that skipped the analysis. -->
        <directory>target/quick</directory>
      </build>
    </profile>

    <!-- The rest of this file is what only the tests need. It is a profile, so that -DskipTests does not download it. -->
    <profile>
      <id>tests</id>
      <activation>
        <property><name>skipTests</name><value>!true</value></property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>org.junit.jupiter</groupId>
          <artifactId>junit-jupiter</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.assertj</groupId>
          <artifactId>assertj-core</artifactId>
          <version>3.27.7</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.awaitility</groupId>
          <artifactId>awaitility</artifactId>
          <version>4.4.1</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>com.tngtech.archunit</groupId>
          <artifactId>archunit</artifactId>
          <version>1.5.1</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-junit5</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-json-schema</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>net.javacrumbs.shedlock</groupId>
          <artifactId>shedlock-test-support</artifactId>
          <version>6.6.1</version>
          <scope>test</scope>
        </dependency>
        <!-- The originals, for the contract tests of the integrations. -->
        <dependency>
          <groupId>org.springframework.integration</groupId>
          <artifactId>spring-integration-jdbc</artifactId>
          <version>${spring.integration.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>net.javacrumbs.shedlock</groupId>
          <artifactId>shedlock-provider-jdbc-template</artifactId>
          <!-- 7.13.0 does not resolve. -->
          <version>7.12.0</version>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>org.springframework</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>com.h2database</groupId>
          <artifactId>h2</artifactId>
          <version>2.6.260</version>
          <scope>test</scope>
        </dependency>
        <!-- For the benchmarks. -->
        <dependency>
          <groupId>org.hdrhistogram</groupId>
          <artifactId>HdrHistogram</artifactId>
          <version>2.2.2</version>
          <scope>test</scope>
        </dependency>
        <!-- For the examples in the manual. -->
        <dependency>
          <groupId>org.springframework</groupId>
          <artifactId>spring-web</artifactId>
          <version>${spring.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.springframework</groupId>
          <artifactId>spring-jdbc</artifactId>
          <version>${spring.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.postgresql</groupId>
          <artifactId>postgresql</artifactId>
          <version>42.7.15</version>
          <scope>test</scope>
        </dependency>
        <!-- The tests use the installed Node.js, not the 200 MB bundle. -->
        <dependency>
          <groupId>com.microsoft.playwright</groupId>
          <artifactId>playwright</artifactId>
          <!-- The mouse of 1.64 to 1.66.1 gets no pointer capture in Chromium, which HookExamplesTest needs. -->
          <version>1.62.0</version>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>com.microsoft.playwright</groupId>
              <artifactId>driver-bundle</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <!-- For Firefox and WebKit, which Playwright drives only in builds of its own. -->
        <dependency>
          <groupId>org.seleniumhq.selenium</groupId>
          <artifactId>selenium-remote-driver</artifactId>
          <version>4.55.0</version>
          <scope>test</scope>
          <exclusions>
            <!-- Downloads browsers and drivers. The tests use the installed ones. -->
            <exclusion>
              <groupId>org.seleniumhq.selenium</groupId>
              <artifactId>selenium-manager</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <!-- For CompatibilitySuite, which needs no XML reports. -->
        <dependency>
          <groupId>com.github.siom79.japicmp</groupId>
          <artifactId>japicmp</artifactId>
          <version>1.1.0</version>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>org.glassfish.jaxb</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
