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
  <artifactId>native</artifactId>
  <description>C kernels per instruction set, CPU dispatch, JNI entry points, library loading</description>

  <properties>
    <module.name>io.venation.nativehash</module.name>
    <skipTests>false</skipTests>
    <!-- .ci/run runs the C tests itself, in the background -->
    <skipKernelTests>${skipTests}</skipKernelTests>
    <test.options>-Xcheck:jni</test.options>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>build-kernels</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <workingDirectory>${project.basedir}</workingDirectory>
              <arguments>
                <argument>src/build/java/BuildKernels.java</argument>
                <argument>${native}</argument>
                <argument>${project.build.directory}</argument>
                <argument>library</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <id>check-kernels</id>
            <phase>test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${skipKernelTests}</skip>
              <executable>${java.home}/bin/java</executable>
              <workingDirectory>${project.basedir}</workingDirectory>
              <arguments>
                <argument>src/build/java/BuildKernels.java</argument>
                <argument>${native}</argument>
                <argument>${project.build.directory}</argument>
                <argument>${kernel.tests}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <native>${native}</native>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
