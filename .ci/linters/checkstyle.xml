<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Layout is the formatter's job, and likely bugs are Error Prone's. A rule with the id "main" or "tests" applies only there.
     The rules read formatted text. A TreeWalker would parse every file, which takes seven times as long as all of them together. -->
<module name="Checker">
  <module name="SuppressionSingleFilter">
    <property name="id" value="main"/>
    <property name="files" value="src.test."/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="tests"/>
    <property name="files" value="src.main.|rtmlocks.RealTime\.java"/>
  </module>

  <module name="LineLength">
    <property name="max" value="140"/>
  </module>
  <module name="JavadocPackage">
    <property name="id" value="main"/>
  </module>
  <!-- A public top-level type, with its annotations, directly after an empty line. -->
  <module name="RegexpMultiline">
    <property name="id" value="main"/>
    <property name="format" value="(?&lt;=\n\n)(@.*\n)*public "/>
    <property name="message" value="A public type needs Javadoc."/>
  </module>
  <!-- A signature, the line that opens the body, and then 59 lines that are empty or indented further. -->
  <module name="RegexpMultiline">
    <property name="format" value="^( ++)(?!.*\b(class|interface|enum|record) )[\w&lt;][^=\n]*?\((.*\n\1 {8})*?.*\{\n((\1 .*)?\n){59}"/>
    <property name="message" value="A method has at most 60 lines."/>
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="\b(TODO|FIXME|XXX)\b"/>
    <property name="message" value="Finish the work, or file an issue for it."/>
  </module>
  <module name="RegexpSingleline">
    <property name="id" value="tests"/>
    <property name="format" value="(\.|::)(sleep|parkNanos|waitForTimeout)\b|new CountDownLatch\(1\)\.await\([^)]|@Disabled\b"/>
    <property name="message" value="A test neither sleeps nor is disabled. Use virtual time, wait for a condition, or see RealTime."/>
  </module>
</module>
