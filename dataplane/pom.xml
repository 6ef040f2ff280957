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
  <artifactId>dataplane</artifactId>
  <description>The modules core, store and protocols in one jar</description>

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
    <!-- signs and verifies 5 to 10 times as fast as the JDK, and nodes do both for each message -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
    </dependency>
    <!-- only for the order of the build -->
    <dependency>
      <groupId>io.venation</groupId>
      <artifactId>dataplane-protocols</artifactId>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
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
                  <fileset dir="core/target/classes"/>
                  <fileset dir="store/target/classes"/>
                  <fileset dir="protocols/target/classes"/>
                </sync>
                <!-- Surefire would run what a build of 0.1.0 has left -->
                <delete dir="${project.build.testOutputDirectory}"/>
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
                <source>core/src/main/java</source>
                <source>core/target/generated-sources/sbe</source>
                <source>store/src/main/java</source>
                <source>store/target/generated-sources/sbe</source>
                <source>protocols/src/main/java</source>
                <source>protocols/target/generated-sources/sbe</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
