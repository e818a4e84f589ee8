/** The extension and the processes that it starts run the Git that VS Code is set to use. */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { TIMESTAMP_RULE } from '../../../support/followed-rules';
import { commit, git } from '../../../support/git';
import { removeTempDirs, tempDir, until, userEnv } from '../../../support/processes';
import { writeFiles } from '../../../support/rule-project';
import { Driver } from '../support/driver';
import { makeProject } from '../support/fixture';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const CALL_DEADLINE_MS = 120_000;

/** Writes a Git that logs its callers' command lines. */
function writeLoggingGit(log: string): string {
  const realGit = execFileSync('sh', ['-c', 'command -v git'], { encoding: 'utf8' }).trim();
  const file = path.join(tempDir(), 'my git');
  const script = `#!/bin/sh\ntr '\\0' ' ' < /proc/$PPID/cmdline >> "${log}"\nexec "${realGit}" "$@"\n`;
  fs.writeFileSync(file, script, { mode: 0o755 });
  return file;
}

describe("VS Code's Git", function () {
  this.timeout(600_000);
  const { shots, ...setup } = uiSetup();
  let bench: Workbench | undefined;

  after(async () => {
    await bench?.close();
    removeTempDirs();
  });

  it('is run by the extension and its language server', async () => {
    const log = path.join(tempDir(), 'callers');
    fs.writeFileSync(log, '');
    const machineSettings = { 'git.path': ['/missing/git', writeLoggingGit(log)] };
    bench = await openWorkbench({ ...setup, machineSettings });
    const project = { dir: makeProject(path.join(bench.dir, 'shop')), env: userEnv(bench.home) };
    writeFiles(project, { '.context/rules/timestamptz.md': TIMESTAMP_RULE, 'orders.sql': 'seen_at TIMESTAMP\n' });
    // The extension itself runs Git only if it has a question, such as whether a branch's ADRs are in order.
    writeFiles(project, {
      'docs/adr/0001-use-utc.md': '# 1. Use UTC\n\n## Status\n\nAccepted\n\n## Context\n\nZones.\n',
    });
    git(project, 'init', '-q');
    commit(project);

    const payload = [['openFile', bench.uri(path.join(project.dir, 'orders.sql'))]] as const;
    const window = new Driver(await bench.openWindow({ open: project.dir, payload }), shots);
    await window.ready();
    await window.openFeed();

    for (const caller of ['extensionHost', 'language-server.js'])
      await until(`${caller} runs it`, () => fs.readFileSync(log, 'utf8').includes(caller), CALL_DEADLINE_MS);
  });
});
