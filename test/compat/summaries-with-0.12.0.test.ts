/** Version 0.12.0 stored a guess as the summary of an ADR without a decision section, and hashed it with the text. */

import assert from 'node:assert/strict';
import { commit } from '../support/git';
import { type HubProcess, startHub } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { logOf } from '../support/projects';
import { writeFiles } from '../support/record-repository';
import { unpackReleasedProgram } from '../support/released';
import { joinTeam, openFolder, startProject } from '../support/team';

const TIERS = 'docs/adr/0001-tiers.md';
const TAPES = 'docs/adr/0002-tapes.md';
const formatNote = (title: string, opening: string): string =>
  `# ${title}\n\nStatus: Accepted\n\n## Context\n\n${opening}\n\n## Support\n\nThere is a banner that we will show meanwhile.\n`;

describe('ADRs that 0.12.0 summed up by a stray sentence', function () {
  this.timeout(120_000);
  let hub: HubProcess;

  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it("show their opening, aren't edited, and stay retracted", async () => {
    const program = unpackReleasedProgram('f6ba083');
    hub = await startHub();
    const released = await startProject(await joinTeam(hub, 'ada', program), 'shop', program);
    const reader = await startProject(await joinTeam(hub, 'bob'), 'web');
    writeFiles(released, {
      [TIERS]: formatNote('Storage tiers', 'Old photos move to cheaper disks.'),
      [TAPES]: formatNote('Tapes', 'Vandelay keeps the tapes.'),
    });
    commit(released);
    for (const path of [TIERS, TAPES]) await released.print('share', path);
    await released.print('retract', '2');
    const logLength = logOf(hub).length;

    const updated = openFolder(released.cwd, released.env);
    await updated.print('share', '--changed');
    const { stdout, stderr } = await updated.run('share', TAPES);
    assert.match(stdout + stderr, /retracted/);
    assert.equal(logOf(hub).length, logLength);

    const digest = await reader.print('feed', '--markdown');
    assert.match(digest, /Old photos move to cheaper disks/);
    assert.doesNotMatch(digest, /banner|Vandelay/);
    assert.match(await reader.print('show', '1', '--json'), /\*\*Decision\*\*: There is a banner/);
  });
});
