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
  <artifactId>transport-aeron-node</artifactId>
  <description>A node of a network: the protocols on real sockets and Aeron Cluster</description>

  <properties>
    <module.name>io.venation.transport.node</module.name>
    <test.module.options>${test.transport.options}</test.module.options>
    <test.order>reversealphabetical</test.order>
    <test.processes>${test.transport.processes}</test.processes>
    <!-- the Javadoc of io.venation:transport-aeron includes this module -->
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.venation</groupId>
      <artifactId>transport-aeron-replication</artifactId>
    </dependency>
    <dependency>
      <groupId>io.venation</groupId>
      <artifactId>dataplane-protocols</artifactId>
    </dependency>
    <!-- Maven can reach dataplane-store through replication, which excludes this. The analytics report to their makers. -->
    <dependency>
      <groupId>net.openhft</groupId>
      <artifactId>chronicle-bytes</artifactId>
      <exclusions>
        <exclusion>
          <groupId>net.openhft</groupId>
          <artifactId>chronicle-analytics</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.aeron</groupId>
      <artifactId>aeron-archive</artifactId>
    </dependency>
    <dependency>
      <groupId>io.aeron</groupId>
      <artifactId>aeron-cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>uk.co.real-logic</groupId>
      <artifactId>sbe-tool</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.venation</groupId>
      <artifactId>transport-aeron-simulator</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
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
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>generate-codecs</id>
            <phase>generate-sources</phase>
            <configuration>
              <arguments combine.children="append">
                <argument>src/main/sbe/cluster.xml</argument>
                <argument>src/main/sbe/node.xml</argument>
              </arguments>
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
                <source>../../dataplane/protocols/src/test/fixtures</source>
                <source>../streams/src/test/fixtures</source>
                <source>src/test/fixtures</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- This profile adds no test here. The profile nightly runs the quick ones with the optimizing compiler. -->
    <profile>
      <id>slow</id>
      <properties>
        <test.compiler.level>1</test.compiler.level>
      </properties>
    </profile>
  </profiles>
</project>
