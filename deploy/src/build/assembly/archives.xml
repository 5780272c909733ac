<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
  xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>archives</id>
  <formats>
    <format>zip</format>
    <format>tar.gz</format>
  </formats>
  <!-- All modes are given, so that the archives do not depend on the builder's umask. -->
  <fileSets>
    <fileSet>
      <directory>${distribution}</directory>
      <outputDirectory />
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <!-- Not what 'mandate prepare' and 'mandate store fetch' have written. -->
      <includes>
        <include>lib/*.jar</include>
        <include>find-java.sh</include>
        <include>sbom.cdx.json</include>
        <include>LICENSE</include>
        <include>NOTICE</include>
        <include>README.md</include>
      </includes>
    </fileSet>
    <fileSet>
      <directory>${project.build.directory}</directory>
      <outputDirectory />
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <includes>
        <include>share/**</include>
      </includes>
    </fileSet>
  </fileSets>
  <files>
    <file>
      <source>${distribution}/mandate</source>
      <fileMode>0755</fileMode>
    </file>
  </files>
</assembly>
