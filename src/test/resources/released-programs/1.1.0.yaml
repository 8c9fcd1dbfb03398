# The tests of this release that ReleasedProgramsSuite runs. See src/docs/internals/releasing.md.
commit: "8f203dc7"
groups:
  sdk:
    tests:
      arguments.test.js client-scenarios.test.js connection.test.js crossings.test.js drafts.test.js ended-grants.test.js examples.test.js
      grants.test.js handle.test.js http-document.test.js http-socket.test.js keep-lock.test.js lifecycle.test.js lock.test.js
      next-page.test.js owners-and-waiters.test.js owners.test.js reload.test.js requests.test.js runtimes.test.js server.test.js
      service-url.test.js set-up-mistakes.test.js several.test.js shared.test.js take-over.test.js testing.test.js turns.test.js
      using.test.js web-locks.test.js
    replacements:
      # The order of internal steps: the token is fetched while the socket opens.
      - file: js/connection.test.js
        text: "    await world.time.advance(1000);\n  }\n  answer = \"good\";"
        by: "    if (attempt === 2) answer = \"good\";\n    await world.time.advance(1000);\n  }"
      # The scripted server reports a wait that the previous page has never asked for.
      - file: js/next-page.test.js
        text: "isEarly) {\n  const page = await world.page();\n  await page.loggedIn();"
        by: "isEarly) {\n  const page = await world.page();\n  (await page.loggedIn()).lock.acquireLock({ ...LOCK, retry: true });"
      - file: js/reload.test.js
        text: "PlaceAsWell\", inWorld(async (world) => {\n  const page = await world.page();\n  await page.loggedIn();"
        by: >-
          PlaceAsWell", inWorld(async (world) => { const page = await world.page();
          (await page.loggedIn()).lock.acquireLock({ ...LOCK, lockName: "m", retry: true });
    differences:
      - test: loadReturnsTheWrongShape_theEditIsRefused
        failure: drafts.test.js:508
        corrects: &refusedEdit An app could not save if its `load` filled the editor itself and happened to return something.
      - test: loadReturnsTheWrongShape_isCurrentCannotVouchForALaterEdit
        failure: drafts.test.js:529
        corrects: *refusedEdit
      - test: ownerAsksAgainBeforeItIsRepeated_theReleasedTokenIsNoGrant
        failure: no frame, expected acquireLock
        corrects: &overtaking A call overtook an earlier one for the same lock that was waiting for its retry.
      - test: releaseWithoutToken_stillToBeAskedAgain_whatIsGrantedMeanwhile_isGivenBack
        failure: no frame, expected acquireLock
        corrects: *overtaking
      - test: rateLimit_isWaitedFor_byWhatHasToDoWithLocks
        failure: each with its id, and not all at once
        corrects: *overtaking

  package:
    tests:
      api.types.ts js.SdkPackageTest
    excluded:
      packageFromAGitUrl_hasTheSameBundlesLicenceAndReadme: Tests the release's build script.
    differences:
      - test: typeScriptProgram_compiles
        failure: "(53,3): error TS2578: Unused '@ts-expect-error'"
        corrects: &strictLoad TypeScript refused a correct program without a value type if its `load` happened to return something.
      - test: typeScriptProgram_compiles
        failure: "(55,3): error TS2578: Unused '@ts-expect-error'"
        corrects: *strictLoad
      - test: typeScriptProgram_compiles
        failure: "(57,3): error TS2578: Unused '@ts-expect-error'"
        corrects: *strictLoad

  manual:
    tests:
      js.DocumentedAppTest docs.BackendRecipesTest docs.JavaClientPageTest docs.SpringExamplesTest docs.TicketRecipesTest
    excluded:
      dependency_isThatOfThePom: Compares the version number in the manual with that of the build.

  pages:
    tests:
      browser.DocumentedCallsTest browser.HookExamplesTest browser.HooksTest browser.SdkInPageTest browser.TutorialTest
      browser.lifecycle.FormGuideTest browser.ReactExpressExampleTest
    replacements:
      # A race in the test: Bob's page loads its preview only once, so Alice's text must have been saved by then.
      - file: java/io/rtmlocks/browser/HookExamplesTest.java
        text: fill("Hello.");
        by: >-
          fill("Hello.");
          alice.waitForCondition(() -> "Hello.".equals(alice.evaluate(
          "async () => (await (await import('/app/texts.js')).load({ channel: 'documents', lockName: 'note' })).value")));

  forms:
    tests:
      browser.FormDraftsTest browser.LockElementTest browser.LoneUserTest
    differences:
      - test: secondRendering_leavesThePageWithTheLatestTokens_andIsLeftOutAfterASave
        failure: LoneUserTest.java:94
        corrects: Any hidden value that changed between renderings was replaced like a token, so a form could lose the key of its uploads.
      - test: secondClick_isDropped_unlessTheFormHasChanged
        failure: LoneUserTest.java:133
        corrects: A button did nothing for 20 seconds after the backend had answered it with a 204.

  java:
    tests:
      client.KeptLockTest client.LockNamesTest client.LocksClientTest client.concurrent.LeaderElectionTest
      client.concurrent.LockContractTest client.concurrent.RtmLockTest client.concurrent.RtmSemaphoreTest
      client.concurrent.SemaphoreContractTest client.shedlock.ScheduledTaskTest client.spring.RtmLockRegistryTest
      testing.ClientScenariosTest testing.MemoryNodeTest testing.MemoryTakeOverTest

  node:
    tests:
      node.admin.AdminTest gateway.api.HttpApiTest gateway.api.JournalApiTest
      cli.CommandLineTest cli.LocksCommandTest gateway.LockEventsTest
      gateway.LockOperationsTest gateway.StorageTest gateway.TicketTest
    excluded:
      configDefault_printsShippedFile: Compares the comments in the configuration file.
    differences:
      - test: versionOption_printsVersion
        failure: CommandLineTest.java:442
        corrects: The command `version` printed a second line, which broke scripts that read its output.

  django:
    tests:
      browser.DjangoAdminTest
