<?xml version="1.0" encoding="UTF-8"?>
<!-- The steps of the build that move files and run programs. pom.xml calls these targets, and passes its properties and class paths. -->
<project xmlns:if="ant:if" xmlns:unless="ant:unless" basedir="../..">

  <condition property="npm" value="npm.cmd" else="npm"><os family="windows"/></condition>

  <!-- Runs npm on src/package.json. -->
  <presetdef name="npm"><exec executable="${npm}" dir="src" failonerror="true"/></presetdef>
  <presetdef name="node"><exec executable="node" failonerror="true"/></presetdef>

  <target name="require-node">
    <exec executable="node" outputproperty="node.version" failifexecutionfails="false"><arg value="--version"/></exec>
    <property name="node.version" value="none"/>
    <fail message="The build needs Node.js 26 or later, with npm, on the PATH. It found ${node.version}. See https://nodejs.org/.">
      <condition><not><matches string="${node.version}" pattern="^v(2[6-9]|[3-9]\d)\."/></not></condition>
    </fail>
  </target>

  <!-- Installs src/node_modules, unless it is up to date. A build without tests leaves out what only tests and linters need. -->
  <target name="npm-ci" depends="require-node">
    <condition property="npm.scope" value="--omit=dev" else="--include=dev"><istrue value="${maven.test.skip}"/></condition>
    <condition property="isInstalled">
      <and>
        <uptodate targetfile="src/node_modules/.package-lock.json"><srcfiles dir="src" includes="package*.json"/></uptodate>
        <or><istrue value="${maven.test.skip}"/><available file="src/node_modules/eslint"/></or>
      </and>
    </condition>
    <npm unless:set="isInstalled"><arg line="ci ${npm.scope} --loglevel=error"/></npm>
  </target>

  <!-- Puts the SDK among the resources of the jar: as single files, and as the package that a node serves. -->
  <target name="sdk" depends="npm-ci">
    <property name="sdk.served" location="target/sdk-served"/>
    <delete dir="${sdk.served}"/>
    <npm><arg line="run --silent sdk --"/><arg file="${sdk.served}"/></npm>
    <property name="sdk" location="${project.build.outputDirectory}/sdk"/>
    <delete dir="${sdk}"/>
    <copy todir="${sdk}"><fileset dir="src/main/js" excludes="tsconfig.json,node_modules/"/></copy>
    <!-- Lock files record the checksum of the package, so equal sources must give equal bytes. -->
    <touch millis="315532802000"><fileset dir="${sdk}"/></touch>
    <tar destfile="${sdk}/rtm-locks.tar" longfile="fail">
      <tarfileset dir="${sdk}" includes="**/*.*,LICENSE" excludes="*.tar" prefix="package"/>
    </tar>
    <!-- The package keeps the sources of the entry points. Among the single files, the modules for pages replace them. -->
    <copy todir="${sdk}" overwrite="true"><fileset dir="${sdk.served}"/></copy>
  </target>

  <!-- Puts the manual among the resources of the jar, as web pages with their script and their search index. -->
  <target name="manual">
    <property name="demo" location="${project.build.outputDirectory}/web-demo"/>
    <delete dir="${demo}/manual"/>
    <npm><arg line="run --silent manual --"/><arg file="${demo}/manual"/></npm>
    <npm><arg line="run --silent manual-script --"/><arg value="--outdir=${demo}/manual"/></npm>
    <!-- The demo around the manual. Its pages load bundles, because a reload must not take longer than the service keeps their locks. -->
    <npm><arg line="run --silent demo --"/><arg value="--outdir=${demo}/dist"/></npm>
  </target>

  <target name="before-jars">
    <!-- A running node keeps reading a jar that was deleted, but would break if the jar were overwritten. -->
    <delete><fileset dir="target" includes="*.jar"/></delete>
    <!-- An earlier build may have listed libraries that are gone. -->
    <delete dir="${project.build.outputDirectory}/META-INF/libraries"/>
    <condition property="skipsTaggedTests"><contains string="${excludedGroups}" substring="slow"/></condition>
    <echo if:set="skipsTaggedTests" level="info"
          message="Left to -Pall: tests tagged browser, root, external, process, mutation or slow; Error Prone and Javadoc."/>
  </target>

  <!-- The Java client, and the in-memory service for tests of Java programs. The client jar itself is built in pom.xml. -->
  <property name="client.files" value="io/rtmlocks/backend/,io/rtmlocks/boot/,io/rtmlocks/client/,io/rtmlocks/support/time/BootClock.*"/>
  <property name="testing.files"
            value="io/rtmlocks/auth/Right*,io/rtmlocks/auth/LocksMax.*,io/rtmlocks/lock/,io/rtmlocks/testing/,io/rtmlocks/wire/"/>
  <!-- The node for apps to embed. Its POM lists its libraries, and the client jar. -->
  <property name="embedded.files"
            value="io/rtmlocks/auth/,io/rtmlocks/bus/,io/rtmlocks/cluster/,io/rtmlocks/config/,io/rtmlocks/embedded/,io/rtmlocks/gateway/,io/rtmlocks/lock/,io/rtmlocks/memory/,io/rtmlocks/node/,io/rtmlocks/shard/,io/rtmlocks/support/,io/rtmlocks/telemetry/,io/rtmlocks/wire/"/>

  <property name="jar.time" value="1980-02-01T00:00:00"/>

  <target name="jars-for-apps" depends="before-jars">
    <jar-for-apps name="testing" files="${testing.files}"/>
    <jar-for-apps name="embedded" files="${embedded.files},admin/,api/,sdk/,web-demo/,META-INF/licenses/jsdiff/,META-INF/licenses/lunr/"/>
  </target>

  <macrodef name="jar-for-apps">
    <attribute name="name"/>
    <attribute name="files"/>
    <sequential>
      <jar destfile="target/rtm-locks-@{name}.jar" modificationtime="${jar.time}">
        <manifest>
          <attribute name="Automatic-Module-Name" value="io.rtmlocks.@{name}"/>
          <attribute name="Implementation-Version" value="${project.version}"/>
        </manifest>
        <metainf file="LICENSE"/>
        <metainf file="${project.build.outputDirectory}/META-INF/maven/io.rtmlocks/rtm-locks-@{name}/README.md"/>
        <fileset dir="${project.build.outputDirectory}" includes="@{files},META-INF/maven/io.rtmlocks/rtm-locks-@{name}/pom.xml"/>
      </jar>
      <attachartifact file="target/rtm-locks-@{name}.jar" classifier="@{name}" type="jar"/>
    </sequential>
  </macrodef>

  <!-- Maven writes no bill of materials when it is offline. -->
  <property name="sbom" location="${project.build.directory}/rtm-locks-sbom.json"/>
  <available file="${sbom}" property="hasSbom"/>

  <target name="complete-sbom" if="hasSbom">
    <node><arg line="src/build/complete-sbom.js libraries"/><arg file="${sbom}"/><arg file="${project.build.outputDirectory}/META-INF/libraries"/></node>
  </target>

  <!-- The download: the jar, a trimmed Java runtime, the AOT caches, and the launcher. -->
  <target name="archive">
    <property name="home" location="target/rtm-locks"/>
    <property name="modules" value="java.base,java.logging,java.management,java.naming,java.net.http,java.sql,java.xml,jdk.charsets,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported"/>
    <!-- For jcmd, JMX, Flight Recorder, debuggers and monitoring agents, which may use any standard API. -->
    <property name="toolModules" value="java.se,jdk.httpserver,jdk.jcmd,jdk.jdwp.agent,jdk.management.agent,jdk.management.jfr,jdk.security.auth,jdk.zipfs"/>
    <!-- Options from anywhere else override these. A collector and a cache cannot be overridden, so the launcher names them.
         - The heap gets half of the memory; connection buffers, code and threads need the rest.
         - A cache stays at its own address, because moving it would copy it into each process. One that does not fit is ignored in silence.
         - JMX and Flight Recorder add these modules, and a cache fits only the modules of its training. The module of agents is not
           listed, because the cache's classes are loaded before an agent can see them.
         - The Base64 intrinsic is off because of CVE-2026-114938, which an archive that is built with an older JDK would otherwise have.
         - Hazelcast's use of sun.misc.Unsafe would put a plain-text warning into the JSON log. -->
    <property name="defaults" value="-XX:MaxRAMPercentage=50 -XX:+UseCompactObjectHeaders -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 --add-modules=jdk.jfr,jdk.management.agent -XX:+ExitOnOutOfMemoryError -XX:-UseBASE64Intrinsics --sun-misc-unsafe-memory-access=allow -Xlog:disable -Xlog:all=warning,cds*=off,aot*=off:stderr"/>
    <delete dir="${home}"/>
    <delete><fileset dir="target" includes="rtm-locks-*.tar.gz"/></delete>

    <copy todir="${home}">
      <fileset dir="." includes="LICENSE,conf/" excludes="conf/docker/,conf/kubernetes/"/>
      <fileset dir="src/main/archive" excludes="NOTICE"/>
      <fileset file="target/rtm-locks.jar"/>
    </copy>
    <concat destfile="${home}/NOTICE" encoding="UTF-8" outputencoding="UTF-8">
      <filelist dir="." files="NOTICE,src/main/archive/NOTICE"/>
      <filterchain><expandproperties/></filterchain>
    </concat>
    <copy todir="${home}/django">
      <fileset dir="src/main/python" excludes="build/,*.egg-info/,**/__pycache__/"/>
      <fileset file="LICENSE"/>
    </copy>
    <copy todir="${home}/bin" encoding="UTF-8">
      <fileset dir="src/main/sh"/>
      <filterset><filter token="modules" value="${modules},${toolModules}"/><filter token="defaults" value="${defaults}"/></filterset>
    </copy>
    <!-- The sources may have been copied from Windows. -->
    <fixcrlf srcdir="${home}" includes="bin/,conf/" eol="lf" encoding="UTF-8"/>
    <chmod dir="${home}/bin" includes="*" perm="755"/>
    <exec executable="${home}/bin/replace-runtime" failonerror="true"><arg file="${java.home}"/></exec>
    <copy if:set="hasSbom" file="${sbom}" tofile="${home}/sbom.json"/>
    <node if:set="hasSbom"><arg line="src/build/complete-sbom.js runtime target/rtm-locks/sbom.json ${java.runtime.version} '${java.vendor}'"/></node>
    <node><arg value="src/build/train.js"/><arg file="${home}"/></node>

    <condition property="os" value="macos" else="linux"><os family="mac"/></condition>
    <property name="programs" value="bin/*,runtime/bin/*,runtime/lib/jspawnhelper"/>
    <tar destfile="target/rtm-locks-${project.version}-${os}-${os.arch}.tar.gz" compression="gzip" longfile="posix">
      <tarfileset dir="${home}" prefix="rtm-locks" includes="${programs}" filemode="755"/>
      <tarfileset dir="${home}" prefix="rtm-locks" excludes="${programs}"/>
    </tar>
  </target>

  <target name="sources-and-javadoc">
    <sources-and-javadoc name="client" packages="io.rtmlocks.client.*,io.rtmlocks.backend,io.rtmlocks.boot"/>
    <sources-and-javadoc name="testing"/>
    <sources-and-javadoc name="embedded"/>
  </target>

  <macrodef name="sources-and-javadoc">
    <attribute name="name"/>
    <attribute name="packages" default="io.rtmlocks.@{name}.*"/>
    <sequential>
      <jar destfile="target/rtm-locks-@{name}-sources.jar" modificationtime="${jar.time}">
        <multirootfileset basedirs="src/main/java,src/main/integrations" includes="${@{name}.files}" type="file"/>
        <metainf file="LICENSE"/>
      </jar>
      <attachartifact file="target/rtm-locks-@{name}-sources.jar" classifier="@{name}-sources" type="jar"/>
      <delete dir="target/@{name}-javadoc"/>
      <javadoc destdir="target/@{name}-javadoc" packagenames="@{packages}" sourcepath="src/main/java:src/main/integrations"
               classpathref="maven.compile.classpath" encoding="UTF-8" docencoding="UTF-8" failonerror="true"
               additionalparam="-Xdoclint:all,-missing -notimestamp -quiet -J-XX:TieredStopAtLevel=1"/>
      <jar destfile="target/rtm-locks-@{name}-javadoc.jar" basedir="target/@{name}-javadoc" modificationtime="${jar.time}">
        <metainf file="LICENSE"/>
      </jar>
    </sequential>
  </macrodef>
</project>
