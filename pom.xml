<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.venation</groupId>
  <artifactId>venation</artifactId>
  <version>0.4.0</version>
  <packaging>pom</packaging>
  <name>Venation</name>
  <description>A verified data plane: 12,288-byte lattice frames, hashed, sealed and verified at line rate</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <!-- A module uses only modules above it. -->
  <modules>
    <module>transport-aeron/src/bom</module>
    <module>native</module>
    <module>hashing</module>
    <module>dataplane/core</module>
    <module>dataplane/store</module>
    <module>dataplane/protocols</module>
    <module>dataplane</module>
    <module>tuning</module>
    <module>transport-aeron/streams</module>
    <module>transport-aeron/replication</module>
    <module>transport-aeron/simulator</module>
    <module>transport-aeron/node</module>
    <module>transport-aeron/kafka</module>
    <module>transport-aeron/cli</module>
    <module>transport-aeron</module>
    <module>bench</module>
    <module>transport-aeron/src/it/embedding</module>
    <module>transport-aeron/src/it/streams</module>
    <module>transport-aeron/src/it/site</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-12-25T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- auto: build the C kernels where a compiler is found; required: fail without one; off: never build them -->
    <native>auto</native>
    <!-- of the jar on a module path; "native", from the file's name, is no valid name -->
    <module.name>io.venation.${project.artifactId}</module.name>
    <venation.root>${maven.multiModuleProjectDirectory}</venation.root>
    <chronicle.version>2026.4</chronicle.version>
    <sbe.version>1.38.1</sbe.version>
    <jmh.version>1.37</jmh.version>
    <prometheus.version>1.10.0</prometheus.version>
    <ratis.version>3.3.0</ratis.version>
    <jcstress.version>0.16</jcstress.version>
    <test.flags>@${venation.root}/.config/jvm.options @${venation.root}/.config/command.options</test.flags>
    <!-- Number of JVMs that run tests at the same time: one for each of two cores. -->
    <test.processes>2</test.processes>
    <!-- The tests of transport-aeron often wait for processes and timers, so two JVMs would leave the cores idle. -->
    <test.transport.processes>4</test.transport.processes>
    <!-- Ten times the default thresholds: the optimizing compiler then takes only the hottest methods. With the default, it
         took 30 % of the processor time of the tests that were profiled. The modules native and hashing replace these
         options with -Xcheck:jni. Our C code calls no JNI function, so in other modules that flag would only slow the JDK down.
         A young generation of fixed size avoids page faults, which are slow in a virtual machine. -->
    <test.options>-XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000
      -XX:Tier4BackEdgeThreshold=400000 -Xmn128m</test.options>
    <!-- The same order on each machine. A module reverses it if its longest classes would start last, and leave a core idle. -->
    <test.order>alphabetical</test.order>
    <!-- see profile linux -->
    <test.pages/>
    <!-- further options of one module -->
    <test.module.options/>
    <!-- The tests in dataplane are short, so less inlining saves more time in the compiler than it costs in the tests. -->
    <test.dataplane.options>-XX:FreqInlineSize=70 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=6</test.dataplane.options>
    <!-- Most tests in transport-aeron start and stop drivers and nodes, and are faster without the optimizing compiler. That compiler can
         expose races, so the profiles slow, nightly and long set level 4. -->
    <test.compiler.level>1</test.compiler.level>
    <!-- Level 1 would shrink the code cache to 48 MiB. ClassArchive explains the counters. -->
    <test.transport.options>-XX:TieredStopAtLevel=${test.compiler.level} -XX:ReservedCodeCacheSize=240m
      -Daeron.counters.buffer.length=1m</test.transport.options>
    <!-- target of make; check adds the sanitizers, the constant-time test and the emulated aarch64 -->
    <kernel.tests>run_tests</kernel.tests>
    <!-- Each of these tags has a profile, which adds its tests and those of the tags before it. -->
    <excludedGroups>slow,nightly,long</excludedGroups>
    <junit.version>6.1.3</junit.version>
    <slf4j.version>2.0.20</slf4j.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- our modules, Aeron, Agrona, and Chronicle Bytes for the store -->
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>bom</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- generates the layout codecs at build time; nothing of it is needed at run time -->
      <dependency>
        <groupId>uk.co.real-logic</groupId>
        <artifactId>sbe-tool</artifactId>
        <version>${sbe.version}</version>
      </dependency>
      <!-- command line parsing, help and shell completion -->
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>4.7.7</version>
      </dependency>
      <!-- the progress bar of long commands on a terminal -->
      <dependency>
        <groupId>me.tongfei</groupId>
        <artifactId>progressbar</artifactId>
        <version>0.10.2</version>
      </dependency>
      <!-- Compressed messages of links. Later versions allocate about 350 bytes for each block, and a writer must allocate nothing. -->
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>1.5.7-19</version>
      </dependency>
      <!-- The codec and the decompressors of Kafka's protocol. They are not its public API, so check each new version. -->
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-clients</artifactId>
        <version>4.4.0</version>
      </dependency>
      <!-- JSON output of the commands -->
      <dependency>
        <groupId>tools.jackson.jr</groupId>
        <artifactId>jackson-jr-objects</artifactId>
        <version>3.3.1</version>
      </dependency>
      <!-- decodes typed files by their byte order mark -->
      <dependency>
        <groupId>commons-io</groupId>
        <artifactId>commons-io</artifactId>
        <version>2.22.0</version>
      </dependency>
      <!-- the official client of Prometheus: its registry, and the text formats of Prometheus and OpenMetrics -->
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-model</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <!-- logging facade of the libraries and of ours; slf4j-simple is the binding of tests and of the command -->
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-simple</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <!-- latency and batch size histograms -->
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>2.2.2</version>
      </dependency>
      <!-- Ed25519 signatures; independent oracle for hashes and AES-GCM in the tests, and a peer in the benches -->
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>1.87</version>
      </dependency>
      <!-- the fastest pure-Java BLAKE3 published: a peer in the benches, and with BouncyCastle the second independent
           implementation that the tests hold ours against -->
      <dependency>
        <groupId>commons-codec</groupId>
        <artifactId>commons-codec</artifactId>
        <version>1.23.0</version>
      </dependency>
      <!-- peers of the throughput benches: a ring of events on the heap, and a durable queue in mapped files -->
      <dependency>
        <groupId>com.lmax</groupId>
        <artifactId>disruptor</artifactId>
        <version>4.0.0</version>
      </dependency>
      <dependency>
        <groupId>net.openhft</groupId>
        <artifactId>chronicle-queue</artifactId>
        <version>${chronicle.version}</version>
        <exclusions>
          <!-- pins threads to cores, which nothing here does; if it is there, Chronicle Bytes loads it, it unpacks a native
               library in ~/.cache, and prints two traces if that is mounted noexec -->
          <exclusion>
            <groupId>net.openhft</groupId>
            <artifactId>affinity</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- peers of the store: a log-structured merge tree and a B+ tree in mapped memory -->
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>11.14.0</version>
      </dependency>
      <!-- client of the link's peer -->
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>42.7.15</version>
        <exclusions>
          <exclusion>
            <groupId>org.checkerframework</groupId>
            <artifactId>checker-qual</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- peer of the ledger -->
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-grpc</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-metrics-default</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.lmdbjava</groupId>
        <artifactId>lmdbjava</artifactId>
        <version>0.10.0</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-generator-annprocess</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <!-- puts what two threads share under stress; works with JMH's newer jopt-simple -->
      <dependency>
        <groupId>org.openjdk.jcstress</groupId>
        <artifactId>jcstress-core</artifactId>
        <version>${jcstress.version}</version>
        <exclusions>
          <exclusion>
            <groupId>net.sf.jopt-simple</groupId>
            <artifactId>jopt-simple</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.junit.jupiter</groupId>
        <artifactId>junit-jupiter</artifactId>
        <version>${junit.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
          <executions>
            <!-- The jars dataplane and transport-aeron contain the classes of their nested modules. An empty jar that depends on them would
                 not do: Maven puts only required modules on the module path, so `requires io.venation.dataplane` would find no class. -->
            <execution>
              <id>bundle</id>
              <phase>none</phase>
              <goals>
                <goal>run</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>3.9.1</version>
          <executions>
            <!-- Modules share helpers of tests as sources. With a test jar, `mvn compile` would fail in a fresh clone. -->
            <execution>
              <id>fixtures</id>
              <phase>none</phase>
              <goals>
                <goal>add-test-source</goal>
              </goals>
            </execution>
            <!-- for the jars of sources and Javadoc, so it runs after the compiler -->
            <execution>
              <id>bundle-sources</id>
              <phase>none</phase>
              <goals>
                <goal>add-source</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
          <executions>
            <!-- a module with SBE schemas sets the phase and appends the schemas to the arguments -->
            <execution>
              <id>generate-codecs</id>
              <phase>none</phase>
              <goals>
                <goal>exec</goal>
              </goals>
              <configuration>
                <executable>${java.home}/bin/java</executable>
                <classpathScope>compile</classpathScope>
                <sourceRoot>${project.build.directory}/generated-sources/sbe</sourceRoot>
                <arguments>
                  <argument>-XX:TieredStopAtLevel=1</argument>
                  <argument>--sun-misc-unsafe-memory-access=allow</argument>
                  <argument>--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED</argument>
                  <argument>-Dsbe.output.dir=${project.build.directory}/generated-sources/sbe</argument>
                  <argument>-Dsbe.validation.stop.on.error=true</argument>
                  <argument>-Dsbe.validation.warnings.fatal=true</argument>
                  <argument>-Dsbe.generate.access.order.checks=false</argument>
                  <argument>-Dsbe.java.generate.interfaces=true</argument>
                  <argument>-Dsbe.xinclude.aware=true</argument>
                  <argument>-Dsbe.decode.unknown.enum.values=true</argument>
                  <argument>-classpath</argument>
                  <classpath/>
                  <argument>uk.co.real_logic.sbe.SbeTool</argument>
                </arguments>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <!-- not path: manifests of Chronicle's jars name jars that Maven keeps elsewhere -->
              <arg>-Xlint:all,-incubating,-restricted,-processing,-classfile,-path</arg>
              <arg>-Werror</arg>
              <arg>-Xdoclint:all,-missing</arg>
              <arg>--add-modules</arg>
              <arg>jdk.incubator.vector</arg>
            </compilerArgs>
            <release>${maven.compiler.release}</release>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>${test.flags} ${test.options} ${test.pages} ${test.module.options} -ea</argLine>
            <forkCount>${test.processes}</forkCount>
            <runOrder>${test.order}</runOrder>
            <useModulePath>false</useModulePath>
            <trimStackTrace>false</trimStackTrace>
            <!-- As in the launcher. In the POSIX locale, the JDK allocates to encode each name of a file. -->
            <environmentVariables>
              <LC_ALL>C.UTF-8</LC_ALL>
            </environmentVariables>
            <systemPropertyVariables>
              <venation.root>${venation.root}</venation.root>
              <org.slf4j.simpleLogger.defaultLogLevel>warn</org.slf4j.simpleLogger.defaultLogLevel>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <!-- these two files would have the umask of the build -->
              <addMavenDescriptor>false</addMavenDescriptor>
              <manifestEntries>
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>converge</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <dependencyConvergence/>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Maven must run on JDK 25 or newer. Set JAVA_HOME to one.</message>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/**/*.java</include>
              <include>src/kafka/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>2.103.0</version>
              <formatJavadoc>false</formatJavadoc>
            </palantirJavaFormat>
            <removeUnusedImports/>
            <trimTrailingWhitespace/>
            <endWithNewline/>
          </java>
        </configuration>
        <executions>
          <execution>
            <phase>validate</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Huge pages reduce the page faults of the tests. Only a JVM on Linux accepts this option. -->
    <profile>
      <id>linux</id>
      <activation>
        <os>
          <name>linux</name>
        </os>
      </activation>
      <properties>
        <test.pages>-XX:+UseTransparentHugePages -Xlog:pagesize=off:stderr</test.pages>
      </properties>
    </profile>
    <!-- Adds the jars of sources and Javadoc. transport-aeron makes the packages. A jar has the modes of its files, and a release must
         not depend on the umask. -->
    <profile>
      <id>dist</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>set-modes</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <mkdir dir="${project.build.outputDirectory}"/>
                    <exec executable="chmod" failonerror="true">
                      <arg line="-R u=rwX,go=rX"/>
                      <arg value="${project.build.outputDirectory}"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <id>sources</id>
                <phase>verify</phase>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <quiet>true</quiet>
              <!-- javac has checked the comments -->
              <doclint>none</doclint>
              <notimestamp>true</notimestamp>
              <detectJavaApiLink>false</detectJavaApiLink>
              <!-- Each depth of subpackages needs its pattern. -->
              <excludePackageNames>*.internal:*.internal.*:*.internal.*.*:*.internal.*.*.*</excludePackageNames>
              <additionalJOptions>
                <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
              </additionalJOptions>
              <additionalOptions>
                <additionalOption>--add-modules</additionalOption>
                <additionalOption>jdk.incubator.vector</additionalOption>
              </additionalOptions>
            </configuration>
            <executions>
              <execution>
                <id>javadoc</id>
                <phase>verify</phase>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- adds the slow tests of streams, links and Kafka, and one run of each other feature; .ci/run uses it -->
    <profile>
      <id>slow</id>
      <properties>
        <excludedGroups>nightly,long</excludedGroups>
        <kernel.tests>check</kernel.tests>
        <test.compiler.level>4</test.compiler.level>
      </properties>
    </profile>
    <!-- also adds the slow tests of nodes, ledgers, stores, files and benchmarks; .ci/long uses it -->
    <profile>
      <id>nightly</id>
      <properties>
        <excludedGroups>long</excludedGroups>
        <test.compiler.level>4</test.compiler.level>
      </properties>
    </profile>
    <!-- adds the tests with the tag long, and makes others longer: 100 GB, minutes, hundreds of kills; .ci/long uses it -->
    <profile>
      <id>long</id>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <systemPropertyVariables>
                  <venation.soak.bytes>${soak.bytes}</venation.soak.bytes>
                  <venation.soak.slow.bytes>${soak.slow.bytes}</venation.soak.slow.bytes>
                  <venation.hostile.datagrams>${hostile.datagrams}</venation.hostile.datagrams>
                  <venation.fuzz.seconds>${fuzz.seconds}</venation.fuzz.seconds>
                  <venation.kills>${kills}</venation.kills>
                  <venation.link.cuts>${link.cuts}</venation.link.cuts>
                  <venation.link.kills>${link.kills}</venation.link.kills>
                  <venation.link.seeds>${link.seeds}</venation.link.seeds>
                  <venation.store.kills>${store.kills}</venation.store.kills>
                  <venation.store.losses>${store.losses}</venation.store.losses>
                  <venation.store.flips>${store.flips}</venation.store.flips>
                  <venation.tree.rounds>${tree.rounds}</venation.tree.rounds>
                  <venation.merkle.proofs>${merkle.proofs}</venation.merkle.proofs>
                  <venation.merkle.mutated>${merkle.mutated}</venation.merkle.mutated>
                  <venation.overlay.mutated>${overlay.mutated}</venation.overlay.mutated>
                  <venation.sim.hours>${sim.hours}</venation.sim.hours>
                  <venation.sim.nodes>${sim.nodes}</venation.sim.nodes>
                  <venation.sim.schedules>${sim.schedules}</venation.sim.schedules>
                  <venation.sim.seeds>${sim.seeds}</venation.sim.seeds>
                  <venation.stress.options>${stress.options}</venation.stress.options>
                  <venation.try.seconds>${try.seconds}</venation.try.seconds>
                </systemPropertyVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
      <properties>
        <excludedGroups/>
        <kernel.tests>check</kernel.tests>
        <test.compiler.level>4</test.compiler.level>
        <!-- The simulations run for hours, so they use the default inlining. -->
        <test.dataplane.options/>
        <soak.bytes>100g</soak.bytes>
        <soak.slow.bytes>24g</soak.slow.bytes>
        <hostile.datagrams>1000000</hostile.datagrams>
        <fuzz.seconds>600</fuzz.seconds>
        <kills>100</kills>
        <link.cuts>100</link.cuts>
        <link.kills>450</link.kills>
        <link.seeds>20000</link.seeds>
        <store.kills>500</store.kills>
        <store.losses>1000</store.losses>
        <store.flips>100</store.flips>
        <tree.rounds>20</tree.rounds>
        <merkle.proofs>1000000</merkle.proofs>
        <merkle.mutated>1000</merkle.mutated>
        <overlay.mutated>1000000</overlay.mutated>
        <sim.hours>10</sim.hours>
        <try.seconds>1200</try.seconds>
        <sim.nodes>1000</sim.nodes>
        <sim.schedules>532608</sim.schedules> <!-- all of up to three rounds, see TwinsTest -->
        <sim.seeds>50000</sim.seeds>
        <stress.options>-m quick -sc false</stress.options>
      </properties>
    </profile>
  </profiles>
</project>
