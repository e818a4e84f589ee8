/** Versions 0.2.0 and 0.3.0 must neither fail on the checks that they don't know, nor apply one without its conditions. */

import assert from 'node:assert/strict';
import {
  newRepository,
  readProjectFile,
  snapshotRuleFiles,
  writeProjectFile,
  writeRule,
} from '../support/followed-rules';
import { commit } from '../support/git';
import { startHub } from '../support/hub-process';
import { CTX, type Finished, removeTempDirs } from '../support/processes';
import { type CliProject, connect, succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { runCommand } from '../support/run-command';

const run = (program: string, { dir, env }: CliProject, ...args: readonly string[]): Promise<Finished> =>
  runCommand(args, { cwd: dir, env, program });

/** Returns the violations, after asserting that nothing else would fail the check, even with `--strict`. */
async function check(program: string, project: CliProject): Promise<string[]> {
  const { stdout } = await run(program, project, 'check', '--json', '--base', 'HEAD');
  const { violations, problems } = JSON.parse(stdout) as {
    violations: { rule: string; severity: string }[];
    problems: unknown;
  };
  assert.deepEqual(problems, []);
  return violations.map(({ rule, severity }) => `${rule.replace('platform/', '')} ${severity}`).sort();
}

/** Has each new check as `ctx add rule` writes it, and as people do. */
async function createPlatform(): Promise<CliProject> {
  const platform = await newRepository('platform');
  for (const options of [
    'plain Title --globs *.ts --forbid debugger',
    'spanning Title --globs *.ts --multiline-forbid catch --unless rethrow --lines 2 --fail catch --severity error',
    'listed Title --globs *.ts --also-change list.json --on add --fail a.ts',
    'reserved Title --globs *.ts --only-changed-by bot --severity error',
  ])
    succeeded(await platform.ctx(['add', 'rule', ...options.split(' ')]));
  for (const [name, settings] of Object.entries({
    tested: "checks:\n  alsoChange:\n    addedLine: 'catch'\n    files: 'test/'\nseverity: error",
    mixed: "checks:\n  maxLines: 9\n  multilineForbid: 'never\\s+there'\nowner: platform",
    flat: "onlyChangedBy: { authors: ['*[bot]'], on: edit }",
  }))
    writeRule(platform, name, `---\nglobs: '*.ts'\n${settings}\n---\n# Title\n`);
  succeeded(await platform.ctx(['rules', 'update', '--offline']));
  commit(platform);
  return platform;
}

describe('new checks and the releases 160c66d and 1f1beb0', () => {
  let releases: readonly string[];
  before(() => (releases = [unpackReleasedProgram('160c66d'), unpackReleasedProgram('1f1beb0')]));
  after(removeTempDirs);

  async function assertEachChecksWhatItKnows(project: CliProject, severity = 'error'): Promise<void> {
    writeProjectFile(project, 'a.ts', 'debugger\ncatch\nrethrow\ncatch\n');
    for (const program of releases) assert.deepEqual(await check(program, project), ['plain warning']);
    const strictRules = ['reserved', 'spanning', 'tested'].map((name) => `${name} ${severity}`);
    assert.deepEqual(await check(CTX, project), ['listed warning', 'plain warning', ...strictRules]);
  }

  it("work in a project's own rules", async () => {
    await assertEachChecksWhatItKnows(await createPlatform());
  });

  for (const kind of ['Git', 'hub'] as const)
    it(`are pinned from a ${kind} source, and survive an update by a released version`, async () => {
      const platform = await createPlatform();
      const shop = await newRepository('shop');
      const hub = kind === 'hub' ? await startHub() : undefined;
      try {
        if (hub !== undefined) for (const project of [platform, shop]) await connect(project, hub);
        if (hub !== undefined) succeeded(await platform.ctx(['share', '--rules']));
        succeeded(
          await shop.ctx(['rules', 'follow', hub === undefined ? platform.dir : 'platform', '--name', 'platform']),
        );
        commit(shop);
        const files = snapshotRuleFiles(shop);
        for (const program of [...releases, CTX]) {
          succeeded(await run(program, shop, 'rules', 'update'));
          assert.deepEqual(snapshotRuleFiles(shop), files, program);
        }
        await assertEachChecksWhatItKnows(shop);

        // If another rule changes, 0.3.0 rewrites the file. It keeps the new checks, but not their severity.
        writeRule(platform, 'plain', `${readProjectFile(platform, '.context/rules/plain.md')}\nA reason.\n`);
        commit(platform);
        if (hub !== undefined) succeeded(await platform.ctx(['share', '--changed']));
        succeeded(await run(releases[1] ?? '', shop, 'rules', 'update'));
        await assertEachChecksWhatItKnows(shop, 'warning');
        succeeded(await shop.ctx(['rules', 'update']));
        await assertEachChecksWhatItKnows(shop);
      } finally {
        await hub?.stop();
      }
    });
});
