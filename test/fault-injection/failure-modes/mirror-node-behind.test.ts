/** FM-79. A node whose guide index is behind takes a redaction, and must not count its outdated lines as kept. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { ENGINES, MirrorNodes } from '../../support/mirror-nodes';
import { isPostgresHere } from '../../support/postgres-server';
import { removeTempDirs, tempDir } from '../../support/processes';
import { scaled } from '../../support/scale';
import { formatGuide } from '../../support/served-guides';
import { newUpstream } from '../../support/upstream';

const LINE = 'The spare badge of the night porter lies under the walrus statue.';

/** Creates a `git` that doesn't fetch while `slow` exists, unless it works for the first node. */
function createSlowGit(): { readonly PATH: string; readonly slowFile: string } {
  const folder = tempDir('ctx-git');
  const slowFile = path.join(folder, 'slow');
  const git = execFileSync('sh', ['-c', 'command -v git'], { encoding: 'utf8' }).trim();
  const wait = `case "$PWD $*" in */0/data/*) ;; *fetch*) while [ -f "${slowFile}" ]; do sleep 0.1; done;; esac`;
  fs.writeFileSync(path.join(folder, 'git'), `#!/bin/sh\n${wait}\nexec "${git}" "$@"\n`, { mode: 0o755 });
  return { PATH: `${folder}${path.delimiter}${process.env['PATH'] ?? ''}`, slowFile };
}

for (const engine of ENGINES.slice(0, scaled(1, ENGINES.length)))
  describe(`FM-79: a node whose guides are behind, on ${engine} (needs a POSIX shell)`, function () {
    this.timeout(600_000);
    let nodes: MirrorNodes | undefined;
    after(async () => {
      await nodes?.close();
      removeTempDirs();
    });

    it("doesn't let a revert publish a line that was redacted there", async function () {
      if (process.platform === 'win32' || (engine === 'PostgreSQL' && !isPostgresHere)) this.skip();
      const { PATH, slowFile } = createSlowGit();
      nodes = await MirrorNodes.start(engine, { env: { PATH } });
      const [runner, behind] = nodes.all;
      const doors = { 'docs/doors.md': formatGuide('Doors', LINE) };
      const shop = newUpstream('shop', { ...doors, 'docs/night.md': formatGuide('Night shift', LINE) });
      await runner.run('mirror', shop.dir, '--guides', '--yes');
      await nodes.waitForGuides('shop/doors shop/night');

      fs.writeFileSync(slowFile, '');
      shop.merge({ 'docs/doors.md': formatGuide('Doors'), 'docs/new.md': formatGuide('New') });
      await runner.run('mirror', '--now');
      await nodes.waitForGuides('shop/doors shop/new shop/night', [runner]);
      await behind.run('redact', 'shop/docs/night.md');
      assert.equal(await nodes.listGuides(behind), 'shop/doors', 'the node is behind');
      fs.rmSync(slowFile);
      await runner.run('mirror', '--now');

      shop.merge({ ...doors, 'docs/new.md': undefined, 'docs/last.md': formatGuide('Last') });
      await runner.run('mirror', '--now');
      assert.equal(await nodes.listGuides(runner), 'shop/last');
    });
  });
