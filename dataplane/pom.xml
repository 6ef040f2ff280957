<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.venation</groupId>
    <artifactId>venation</artifactId>
    <version>0.1.0</version>
  </parent>
  <artifactId>dataplane</artifactId>
  <description>Frame and receipt layouts, sealing and verifying, rings</description>

  <properties>
    <!-- These tests are short, so less inlining saves more time in the compiler than it costs in the tests. -->
    <test.module.options>-XX:FreqInlineSize=70 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=6</test.module.options>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.venation</groupId>
      <artifactId>hashing</artifactId>
    </dependency>
    <dependency>
      <groupId>org.agrona</groupId>
      <artifactId>agrona</artifactId>
    </dependency>
    <!-- only for the store -->
    <dependency>
      <groupId>net.openhft</groupId>
      <artifactId>chronicle-bytes</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>uk.co.real-logic</groupId>
      <artifactId>sbe-tool</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- signs and verifies 5 to 10 times as fast as the JDK, and nodes do both for each message -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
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
                <argument>src/main/sbe/cam.xml</argument>
                <argument>src/main/sbe/consensus.xml</argument>
                <argument>src/main/sbe/frame.xml</argument>
                <argument>src/main/sbe/journal.xml</argument>
                <argument>src/main/sbe/ledger.xml</argument>
                <argument>src/main/sbe/merkle.xml</argument>
                <argument>src/main/sbe/object.xml</argument>
                <argument>src/main/sbe/overlay.xml</argument>
                <argument>src/main/sbe/reconciliation.xml</argument>
                <argument>src/main/sbe/store.xml</argument>
                <argument>src/main/sbe/tree.xml</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The long simulations run for hours, so they use the default inlining. -->
    <profile>
      <id>long</id>
      <properties>
        <test.module.options/>
      </properties>
    </profile>
  </profiles>
</project>
