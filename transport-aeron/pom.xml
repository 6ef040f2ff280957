<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.venation</groupId>
    <artifactId>venation</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>transport-aeron</artifactId>
  <description>The modules streams, replication, node, kafka and cli in one jar, and the packages of the venation command</description>

  <properties>
    <module.name>io.venation.transport</module.name>
    <archive.skip>true</archive.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.venation</groupId>
      <artifactId>dataplane</artifactId>
    </dependency>
    <dependency>
      <groupId>io.venation</groupId>
      <artifactId>tuning</artifactId>
    </dependency>
    <dependency>
      <groupId>io.aeron</groupId>
      <artifactId>aeron-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.aeron</groupId>
      <artifactId>aeron-driver</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-model</artifactId>
    </dependency>
    <!-- only for the ledger: an application that uses it adds aeron-cluster -->
    <dependency>
      <groupId>io.aeron</groupId>
      <artifactId>aeron-archive</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.aeron</groupId>
      <artifactId>aeron-cluster</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- only for compressed links: an application that uses them adds it -->
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- only for the command and its store: an application that uses this module does not get them -->
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>me.tongfei</groupId>
      <artifactId>progressbar</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.jr</groupId>
      <artifactId>jackson-jr-objects</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>net.openhft</groupId>
      <artifactId>chronicle-bytes</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- only for the order of the build -->
    <dependency>
      <groupId>io.venation</groupId>
      <artifactId>transport-aeron-cli</artifactId>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- target/lib: the command runs from there, in a checkout and in the archive -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <configuration>
          <toolchain>jdk</toolchain>
          <executable>${toolchain.java}</executable>
          <classpathScope>runtime</classpathScope>
        </configuration>
        <executions>
          <execution>
            <id>build-product</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <arguments>
                <argument>-classpath</argument>
                <classpath/>
                <argument>${project.basedir}/src/build/java/BuildProduct.java</argument>
                <argument>${project.build.directory}/lib</argument>
                <argument>${project.build.directory}/${project.build.finalName}.jar</argument>
                <argument>${venation.root}/.config</argument>
                <argument>${project.build.outputTimestamp}</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <id>build-manual</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${archive.skip}</skip>
              <arguments>
                <argument>-classpath</argument>
                <classpath/>
                <argument>${project.basedir}/src/build/java/BuildManual.java</argument>
                <argument>${project.build.directory}/share</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <version>2.9.3</version>
        <executions>
          <execution>
            <id>list-components</id>
            <phase>package</phase>
            <goals>
              <goal>makeBom</goal>
            </goals>
            <configuration>
              <skip>${archive.skip}</skip>
              <skipAttach>true</skipAttach>
              <outputFormat>json</outputFormat>
              <outputName>sbom</outputName>
              <includeTestScope>false</includeTestScope>
              <includeProvidedScope>false</includeProvidedScope>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <skipAssembly>${archive.skip}</skipAssembly>
              <descriptors>
                <descriptor>src/assembly/archive.xml</descriptor>
              </descriptors>
              <finalName>venation-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>bundle</id>
            <phase>process-classes</phase>
            <configuration>
              <target>
                <sync todir="${project.build.outputDirectory}" overwrite="true">
                  <fileset dir="streams/target/classes"/>
                  <fileset dir="replication/target/classes"/>
                  <fileset dir="node/target/classes"/>
                  <fileset dir="kafka/target/classes"/>
                  <fileset dir="cli/target/classes"/>
                </sync>
                <!-- Surefire would run what a build of 0.1.0 has left -->
                <delete dir="${project.build.testOutputDirectory}"/>
                <!-- the installation unpacks venation-*.tar.gz -->
                <delete>
                  <fileset dir="${project.build.directory}" includes="venation-*.tar.gz" excludes="venation-${project.version}.tar.gz"/>
                </delete>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>bundle-sources</id>
            <phase>post-integration-test</phase>
            <configuration>
              <sources>
                <source>streams/src/main/java</source>
                <source>streams/target/generated-sources/sbe</source>
                <source>replication/src/main/java</source>
                <source>replication/target/generated-sources/sbe</source>
                <source>node/src/main/java</source>
                <source>node/target/generated-sources/sbe</source>
                <source>kafka/src/main/java</source>
                <source>cli/src/main/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- `mvn package -DskipTests` is the command that builds the archive for an installation -->
    <profile>
      <id>archive</id>
      <activation>
        <property>
          <name>skipTests</name>
        </property>
      </activation>
      <properties>
        <archive.skip>false</archive.skip>
      </properties>
    </profile>
    <!-- makes the files of a release in target/dist -->
    <profile>
      <id>dist</id>
      <properties>
        <!-- absolute path of the SSH key that signs the checksums -->
        <dist.key>none</dist.key>
        <archive.skip>false</archive.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>build-runtime</id>
                <phase>package</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <arguments>
                    <argument>${project.basedir}/src/build/java/BuildRuntime.java</argument>
                    <argument>${project.build.directory}/runtime</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- another plugin, because Maven runs all executions of exec-maven-plugin before it makes the archive -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>build-release</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <exec executable="${project.basedir}/src/dist/build" failonerror="true">
                      <arg value="${project.build.directory}"/>
                      <arg value="${project.version}"/>
                      <arg value="${project.build.outputTimestamp}"/>
                      <arg value="${dist.key}"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
