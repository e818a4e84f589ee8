/** Keeps `npm test` quick: a test that starts a hub belongs in test/integration. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';

/** The ways to start a hub: as a process, through a command or the extension, or inside the test's process. */
const STARTS_HUB =
  /\b(?:startHub|ensureLocalHub|openLocalHub|new (?:FakeHub|HubServer|LabNode))\(|\(\[?'(?:hub', 'start|init', '--share)'/;

/** Declares the function that starts a hub, beside helpers that don't. */
const HUB_HELPERS = 'test/support/hub-process.ts';

async function findHubStarters(tests: readonly string[]): Promise<string[]> {
  const { listLoadedFiles } = (await import(pathToFileURL('scripts/build/imports.mjs').href)) as {
    readonly listLoadedFiles: (file: string) => string[];
  };
  return tests.flatMap((test) =>
    listLoadedFiles(test)
      .filter((file) => file.startsWith('test/') && file !== HUB_HELPERS && fs.existsSync(file))
      .filter((file) => STARTS_HUB.test(fs.readFileSync(file, 'utf8')))
      .map((file) => `${test} starts a hub in ${file}. Move the test to test/integration/modules.`),
  );
}

describe('unit tests', () => {
  it('start no hub, directly or through a helper', async () => {
    const tests = fs
      .readdirSync('test/unit', { encoding: 'utf8', recursive: true })
      .filter((name) => name.endsWith('.test.ts'))
      .map((name) => `test/unit/${name.replaceAll(path.sep, '/')}`);
    assert.ok(tests.length > 0);
    assert.deepEqual(await findHubStarters(tests), []);
  });

  for (const name of [
    'client/setup/registration',
    'client/operations/plans',
    'extension/hub/local-hub',
    'hub/cluster/lost-log',
    'hub/server/hub-server',
  ])
    it(`the check detects the hub in ${name}`, async () => {
      assert.notDeepEqual(await findHubStarters([`test/integration/modules/${name}.test.ts`]), []);
    });
});
