<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.venation</groupId>
    <artifactId>venation</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>transport-aeron-cli</artifactId>
  <description>The venation command, its status page and gateway, and the fault trials</description>

  <properties>
    <module.name>io.venation.transport.cli</module.name>
    <test.module.options>${test.transport.options}</test.module.options>
    <test.order>reversealphabetical</test.order>
    <test.processes>${test.transport.processes}</test.processes>
    <!-- a program, not a library -->
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.venation</groupId>
      <artifactId>transport-aeron-node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.venation</groupId>
      <artifactId>transport-aeron-kafka</artifactId>
    </dependency>
    <dependency>
      <groupId>io.venation</groupId>
      <artifactId>transport-aeron-simulator</artifactId>
    </dependency>
    <!-- only for link run with Kafka clients -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>me.tongfei</groupId>
      <artifactId>progressbar</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.jr</groupId>
      <artifactId>jackson-jr-objects</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
        <includes>
          <include>**/version.properties</include>
        </includes>
      </resource>
      <resource>
        <directory>src/main/resources</directory>
        <excludes>
          <exclude>**/version.properties</exclude>
        </excludes>
      </resource>
    </resources>
    <testResources>
      <testResource>
        <directory>src/test/resources</directory>
      </testResource>
      <testResource>
        <directory>../streams/src/test/fixtures</directory>
        <excludes>
          <exclude>**/*.java</exclude>
        </excludes>
      </testResource>
    </testResources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <!-- Sets venation.commit for version.properties. The first value of a property stays, so -Dvenation.commit has priority. -->
          <execution>
            <id>find-commit</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <exportAntProperties>true</exportAntProperties>
              <target xmlns:if="ant:if">
                <loadfile property="venation.commit" srcFile="${venation.root}/.mvn/archived-commit" quiet="true">
                  <filterchain>
                    <linecontainsregexp>
                      <regexp pattern="^[0-9a-f]{40}"/>
                    </linecontainsregexp>
                    <striplinebreaks/>
                  </filterchain>
                </loadfile>
                <!-- Without this check, Git could find the repository of a parent directory. -->
                <available file="${venation.root}/.git" property="git.exists"/>
                <exec if:set="git.exists" executable="git" dir="${venation.root}" failifexecutionfails="false" outputproperty="git.head"
                      errorproperty="git.error" resultproperty="git.result">
                  <arg line="rev-parse --verify HEAD"/>
                </exec>
                <exec if:set="git.exists" executable="git" dir="${venation.root}" failifexecutionfails="false" outputproperty="git.changes"
                      errorproperty="git.error">
                  <arg line="--no-optional-locks status --porcelain --untracked-files=normal"/>
                  <arg line="-- */src/* *pom.xml .config :!*/src/test/* :!docs"/>
                </exec>
                <condition property="git.suffix" value="" else="-modified">
                  <equals arg1="${git.changes}" arg2=""/>
                </condition>
                <condition property="venation.commit" value="${git.head}${git.suffix}" else="unknown">
                  <equals arg1="${git.result}" arg2="0"/>
                </condition>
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
            <id>fixtures</id>
            <phase>generate-test-sources</phase>
            <configuration>
              <sources>
                <source>../../dataplane/store/src/test/fixtures</source>
                <source>../streams/src/test/fixtures</source>
                <source>../replication/src/test/fixtures</source>
                <source>../node/src/test/fixtures</source>
                <source>../kafka/src/test/fixtures</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
