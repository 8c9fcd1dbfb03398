# The tests of this release that ReleasedProgramsSuite runs. See src/docs/internals/releasing.md.
commit: "020011f4"
groups:
  sdk:
    tests:
      arguments.test.js client-scenarios.test.js connection.test.js crossings.test.js drafts.test.js ended-grants.test.js examples.test.js
      grants.test.js handle.test.js http-socket.test.js keep-lock.test.js lifecycle.test.js lock.test.js next-page.test.js
      owners-and-waiters.test.js owners.test.js reload.test.js requests.test.js runtimes.test.js service-url.test.js several.test.js
      shared.test.js take-over.test.js testing.test.js turns.test.js using.test.js web-locks.test.js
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
    replacements:
      # An internal class.
      - file: java/io/rtmlocks/docs/TicketRecipesTest.java
        text: signer.prepare("alice",
        by: signer.prepare(
      # The SDK explains missing rights on the console.
      - file: java/io/rtmlocks/docs/BackendRecipesTest.java
        text: isEqualTo("all recipes work
        by: endsWith("all recipes work

  pages:
    tests:
      browser.DocumentedCallsTest browser.HookExamplesTest browser.HooksTest browser.SdkInPageTest browser.TutorialTest
      browser.lifecycle.FormGuideTest
    replacements:
      # The stories allow no output on the console, where the SDK explains a refused subscription.
      - file: js/hooks/stories.js
        text: assertEqual(complaints,
        by: 'assertEqual(complaints.filter((text) => !text.startsWith("rtm-locks: subscribe in the channel")),'

  forms:
    tests:
      browser.FormDraftsTest browser.LockElementTest
    excluded:
      draft_isUsedOnlyInItsOwnRow_andAPasswordIsNotPromised: Follows the bar's wording and prompts. 1.1.0 has the same test.
    replacements:
      # The wording of a message.
      - file: java/io/rtmlocks/browser/LockElementTest.java
        text: "/lock-token: status 403"
        by: Sign in again
    differences:
      - test: failures_areExplained
        failure: LockElementTest.java:434
        corrects: A form was read-only until it had the lock, so it dropped what a lone user typed before the login succeeded.
      - test: warnOnly_namesTheOthers_andLetsAllSave
        failure: LockElementTest.java:405
        corrects: With warn-only, the element posted a stale form, and only the backend's check kept it from overwriting another save.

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
      - test: tokenCheckOfMalformedToken_isRefused
        failure: CommandLineTest.java:290
        corrects: Without a key to check it with, `token check` reported every token as refused, even a valid one.

  django:
    tests:
      browser.DjangoAdminTest
    differences:
      - test: testsOfTheShop_pass
        failure: test_any_change_of_what_the_form_shows_makes_it_stale) [new inline row]
        corrects: &newRow A save was refused because somebody else had added an inline row, although it would not have touched that row.
      - test: testsOfTheShop_pass
        failure: test_stock_admin.py", line 59,
        corrects: *newRow
      - test: twoEditors_loseNothing_throughATakeOverAndAnOutage
        failure: DjangoAdminTest.java:216
        corrects: During an outage, the element posted a stale form, and only the backend's check kept it from overwriting another save.
