<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.davit</groupId>
    <artifactId>davit</artifactId>
    <version>0.1.1-SNAPSHOT</version>
  </parent>
  <artifactId>davit-install</artifactId>
  <name>Davit install</name>
  <description>What goes on a machine.</description>

  <dependencies>
    <dependency>
      <groupId>io.davit</groupId>
      <artifactId>davit-controller</artifactId>
    </dependency>
    <dependency>
      <groupId>io.davit</groupId>
      <artifactId>davit-agent</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- What install/package takes the jars from. -->
            <id>jars</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- Everything that the two programs stand on, on every platform; install/Sbom.java leaves what a package has. -->
            <id>components</id>
            <phase>package</phase>
            <goals>
              <goal>makeBom</goal>
            </goals>
            <configuration>
              <schemaVersion>1.6</schemaVersion>
              <outputFormat>json</outputFormat>
              <outputName>components</outputName>
              <includeTestScope>false</includeTestScope>
              <includeProvidedScope>false</includeProvidedScope>
              <includeBomSerialNumber>false</includeBomSerialNumber>
              <skipNotDeployed>false</skipNotDeployed>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
