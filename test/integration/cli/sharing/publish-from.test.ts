/** `ctx connection publish --from`, as a script would use it. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { logEntries } from '../../../support/hub-log';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { connect, newProject, succeeded } from '../../../support/projects';

describe('ctx connection publish --from', () => {
  let hub: HubProcess;
  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it("publish --from sends this project's entries from a log or rejected list once, skips others, and reports invalid lines", async () => {
    const project = await newProject('restoring');
    await connect(project, hub);
    const file = path.join(project.dir, 'lines.jsonl');
    const line = (id: string, origin?: string): string =>
      JSON.stringify({ id, type: 'learning', content: `From ${id}`, timestamp: '2026-01-31T09:30:00Z', origin });
    const inside = JSON.stringify({
      entry: JSON.parse(line('in-1')) as object,
      code: 'disk_full',
      message: 'x',
      at: 'y',
    });
    fs.writeFileSync(
      file,
      `${[line('f-1', 'restoring'), line('f-2', 'somebody'), inside, line('f-1', 'restoring')].join('\n')}\n`,
    );
    for (const round of [1, 2]) {
      const { stderr } = succeeded(await project.ctx(['connection', 'publish', '--from', file]));
      assert.match(stderr, /Skipped 1 entry from other projects/, `round ${round}`);
    }
    const own = logEntries(hub.dataDir).filter(({ origin }) => origin === 'restoring');
    assert.deepEqual(
      own.map(({ id }) => id),
      ['f-1', 'in-1'],
    );
    fs.appendFileSync(file, '{"half\n');
    const bad = await project.ctx(['connection', 'publish', '--from', file]);
    assert.equal(bad.code, 65);
    assert.match(bad.stderr, /line 5, is not valid JSON/);
    assert.equal((await project.ctx(['connection', 'publish', '--from', 'nowhere'])).code, 74);
  });
});
