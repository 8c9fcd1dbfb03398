# The tests of this release that ReleasedProgramsSuite runs. See src/docs/internals/releasing.md.
commit: "dad90913"
groups:
  sdk:
    tests:
      arguments.test.js client-scenarios.test.js connection.test.js crossings.test.js drafts.test.js ended-grants.test.js examples.test.js
      grants.test.js handle.test.js http-document.test.js http-socket.test.js keep-lock.test.js lifecycle.test.js lock.test.js
      next-page.test.js owners-and-waiters.test.js owners.test.js reload.test.js requests.test.js runtimes.test.js saving.test.js
      server.test.js service-url.test.js set-up-mistakes.test.js several.test.js shared.test.js take-over.test.js testing.test.js
      turns.test.js using.test.js web-locks.test.js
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
      # An internal module.
      - file: js/saving.test.js
        text: "{ draftView, handleView }"
        by: "{ handleView }"
      # These count requests, and a preview is now loaded while the lock is requested.
      - file: js/saving.test.js
        text: backend.requests.length], [true, 2]
        by: backend.requests.at(-1).method], [true, "PUT"]
      - file: js/saving.test.js
        text: backend.requests.slice(1).map(({ keepalive })
        by: backend.requests.slice(-3).map(({ keepalive })
    excluded:
      draft_isRestoredOnlyIfThatUndoesNoLaterChange: Tests an internal function of the bar.
    differences:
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

  manual:
    tests:
      js.DocumentedAppTest docs.BackendRecipesTest docs.JavaClientPageTest docs.SpringExamplesTest docs.TicketRecipesTest
    excluded:
      dependency_isThatOfThePom: Compares the version number in the manual with that of the build.

  pages:
    tests:
      browser.DocumentedCallsTest browser.HookExamplesTest browser.HooksTest browser.SdkInPageTest browser.TutorialTest
      browser.lifecycle.FormGuideTest browser.ReactExpressExampleTest

  forms:
    tests:
      browser.FormDraftsTest browser.LockElementTest browser.LoneUserTest
    replacements:
      # A race in the test: a window cannot close while one of its routes is fetching.
      - file: java/io/rtmlocks/browser/FormTests.java
        text: windows.forEach(BrowserContext::close);
        by: windows.forEach(window -> { window.pages().forEach(Page::unrouteAll); window.close(); });

  java:
    tests:
      client.KeptLockTest client.LockNamesTest client.LocksClientTest client.concurrent.LeaderElectionTest
      client.concurrent.LockContractTest client.concurrent.RtmLockTest client.concurrent.RtmSemaphoreTest
      client.concurrent.SemaphoreContractTest client.shedlock.ScheduledTaskTest client.spring.RtmLockRegistryTest
      testing.ClientScenariosTest testing.MemoryNodeTest testing.MemoryTakeOverTest testing.WithLockAsyncTest

  node:
    tests:
      node.admin.AdminTest gateway.api.HttpApiTest gateway.api.JournalApiTest
      cli.CommandLineTest cli.LocksCommandTest gateway.LockEventsTest
      gateway.LockOperationsTest gateway.StorageTest gateway.TicketTest
    excluded:
      configDefault_printsShippedFile: Compares the comments in the configuration file.

  django:
    tests:
      browser.DjangoAdminTest
