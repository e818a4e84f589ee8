/** Readers see a record's own words about its status, in its checkout and through a mirror. */

import assert from 'node:assert/strict';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { operate } from '../../../support/people';
import { removeTempDirs } from '../../../support/processes';
import { createRepository } from '../../../support/record-repository';
import { adr } from '../../../support/record-trees';
import { joinTeam, readExport, startProject } from '../../../support/team';
import { newUpstream } from '../../../support/upstream';

const FILES = {
  'docs/adr/0001-cron.md': adr('Use cron', 'Partially superseded by the queue'),
  'docs/adr/0002-soap.md': adr('Use SOAP', 'Rejected'),
  'docs/adr/0003-tape.md': adr('Use tape'),
  'docs/adr/0004-disk.md': adr('Use disks', 'Supersedes ADR-3\n\nSuperseded by ADR-5'),
  'docs/adr/0005-cloud.md': adr('Use the cloud'),
  'docs/adr/0006-fax.md': adr('Use fax', 'Deprecated\nDeprecated by [Use the cloud](0005-cloud.md)'),
  'docs/adr/0007-mail.md': adr('Use mail', '{proposed | rejected | accepted | … | superseded by ADR-0123}'),
  'docs/adr/0008-telex.md': adr('Use telex', '![Badge](https://badges.example.org/badge/ADR/rejected/red)'),
};
const DOUBT = /The record says: "Partially superseded by the queue"/;

describe("remarks on a record's status", () => {
  let hub: HubProcess;

  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('quote a doubt, keep the word "rejected", and name the record that retired another', async () => {
    hub = await startHub();
    await operate(hub, 'mirror', newUpstream('shop', FILES).dir, '--yes');
    const reader = await startProject(await joinTeam(hub, 'ada'), 'web');
    await reader.print('sync');
    assert.match(readExport(reader), DOUBT);
    for (const folder of [reader, createRepository(FILES)]) {
      assert.match(await folder.print('search', 'cron'), DOUBT);
      assert.match(await folder.print('show', 'ADR-1'), DOUBT);
      assert.match(await folder.print('search', 'soap'), /\[rejected\] Use SOAP/);
      assert.match(await folder.print('show', 'ADR-2', '--json'), /"stage":"obsolete"/);
      assert.match(await folder.print('show', 'ADR-3'), /ADR-4 says that it replaces this record/);
      assert.doesNotMatch(await folder.print('show', 'ADR-4'), /says that it replaces/);
      for (const name of ['mail', 'telex']) {
        assert.match(await folder.print('list'), new RegExp(String.raw`\[check status\] Use ${name}`));
        assert.match(await folder.print('search', name, '--json'), /"stage":"current".*"doubt":"/);
      }
      const deprecated = await folder.print('show', 'ADR-6');
      assert.match(deprecated, folder === reader ? /Replaced by \w+\/ADR-5/ : /Replaced by ADR-5/);
      assert.doesNotMatch(deprecated, /says that it replaces/);
    }
  });
});
