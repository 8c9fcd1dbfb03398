# The tests of this release that ReleasedProgramsSuite runs. See src/docs/internals/releasing.md.
commit: "60c69e81"
groups:
  sdk:
    tests:
      arguments.test.js bar.test.js client-scenarios.test.js connection.test.js crossings.test.js drafts.test.js ended-grants.test.js
      examples.test.js grants.test.js handle.test.js http-document.test.js http-socket.test.js keep-lock.test.js lifecycle.test.js
      lock.test.js next-page.test.js owners-and-waiters.test.js owners.test.js reload.test.js requests.test.js round-trips.test.js
      runtimes.test.js saver.test.js saving.test.js server.test.js service-url.test.js set-up-mistakes.test.js several.test.js
      shared.test.js take-over.test.js testing.test.js turns.test.js unanswered-login.test.js using.test.js web-locks.test.js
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
      browser.lifecycle.FormGuideTest browser.ReactExpressExampleTest browser.EditorListingsTest

  forms:
    tests:
      browser.FormDraftsTest browser.LockElementTest browser.LoneUserTest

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
