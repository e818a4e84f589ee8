/** `ctx feed --markdown`, which people paste into a chat. */

import assert from 'node:assert/strict';
import { parseEntryLink } from '../../../../core/model/protocol/entry-link';
import { makeAuthority, makePair } from '../../../support/certificates';
import { readMessage } from '../../../support/chat-stand-in';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs, tempDir } from '../../../support/processes';
import { story } from '../../../support/story';
import { type Folder, joinTeam, startProject } from '../../../support/team';

story('the digest', () => {
  let hub: HubProcess;
  let shop: Folder;
  let reader: Folder;
  const printDigest = (): Promise<string> => reader.print('feed', '--markdown', '--since', '24h');

  before(async () => {
    const dir = tempDir('ctx-digest');
    const authority = await makeAuthority(dir, 'company');
    const { certFile, keyFile } = await makePair(dir, 'hub', { authority, names: ['hub.test'], addresses: [] });
    hub = await startHub({ args: ['--tls-cert', certFile, '--tls-key', keyFile] });
    shop = await startProject(await joinTeam(hub, 'ada'), 'shop');
    reader = await joinTeam(hub, 'nora');
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('is empty if nothing is new', async () => {
    assert.equal(await printDigest(), '');
  });

  it('has a bare URL for each entry, and its title as text', async () => {
    const title = '@here "Quotes" \\ <!channel> & a lone ` stay text';
    await shop.print('add', 'learning', title, '-m', 'We saw it twice.', '--share');
    await reader.print('sync');
    const [heading, ...lines] = (await printDigest()).trimEnd().split('\n');

    const link = (await shop.print('show', '1', '--link')).trim();
    assert.equal(parseEntryLink(link)?.webAddress, `https://hub.test:${hub.port}`);
    assert.match(heading ?? '', /^New in ctx since [\d-]+$/);
    assert.deepEqual(lines, [
      '',
      '`shop`',
      '',
      `- Learning: \`@\u200Bhere "Quotes" \\ \uFF1C!channel\uFF1E & a lone ' stay text\` · \`ada\` · \`ctx show 1\` · ${link}`,
      '  `We saw it twice.`',
    ]);
  });

  it("has nothing that Mattermost takes for Slack's markup", async () => {
    await shop.print('add', 'decision', 'Return `Promise<User | null>`', '-m', 'Not `<a|b>` or `<@U1>`.', '--share');
    await reader.print('sync');
    const { text, pings } = readMessage('mattermost', JSON.stringify({ text: await printDigest() }));
    assert.match(text.normalize('NFKC'), /Return Promise<User \| null>[^]*Not <a\|b> or <@U1>/);
    assert.deepEqual(pings, []);
  });
});
