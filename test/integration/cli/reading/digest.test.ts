/** Runs the manual's script that posts the digest, against a stand-in for a chat's incoming webhook. */

import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { parseEntryLink } from '../../../../core/model/protocol/entry-link';
import { makeAuthority, makePair } from '../../../support/certificates';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { freePort } from '../../../support/ports';
import { removeTempDirs, tempDir } from '../../../support/processes';
import { story } from '../../../support/story';
import { type Folder, joinTeam, startProject } from '../../../support/team';

const hasTools =
  process.platform !== 'win32' && spawnSync('sh', ['-c', 'command -v jq && command -v curl']).status === 0;

function readRecipe(): string {
  const [, script] =
    /```sh\n(#!\/bin\/sh\n[^`]*WEBHOOK_URL[^`]*)```/.exec(fs.readFileSync('docs/using/searching.md', 'utf8')) ?? [];
  return script ?? assert.fail('the manual has no script');
}

story('the daily digest (needs jq and curl)', () => {
  const posts: { readonly type: string | undefined; readonly body: string }[] = [];
  let status = 200;
  const chat = http.createServer((request, response) => {
    void text(request).then((body) => {
      posts.push({ type: request.headers['content-type'], body });
      response.writeHead(status).end('ok');
    });
  });
  let hub: HubProcess | undefined;
  let shop: Folder;
  let runRecipe: () => Promise<unknown>;

  before(async function () {
    if (!hasTools) return this.skip();
    const dir = tempDir('ctx-digest');
    const authority = await makeAuthority(dir, 'company');
    const { certFile, keyFile } = await makePair(dir, 'hub', { authority, names: ['hub.test'], addresses: [] });
    hub = await startHub({ args: ['--tls-cert', certFile, '--tls-key', keyFile] });
    shop = await startProject(await joinTeam(hub, 'ada'), 'shop');
    const { cwd, env } = await joinTeam(hub, 'nora');

    const port = await freePort();
    await once(chat.listen(port, '127.0.0.1'), 'listening');
    const launcher = `#!/bin/sh\nexec "${process.execPath}" "${path.resolve('dist/ctx.js')}" "$@"\n`;
    fs.writeFileSync(path.join(dir, 'ctx'), launcher, { mode: 0o755 });
    const PATH = [dir, process.env['PATH']].join(path.delimiter);
    const scriptEnv = { ...env, PATH, WEBHOOK_URL: `http://127.0.0.1:${port}/hooks/key`, no_proxy: '127.0.0.1' };
    runRecipe = () => promisify(execFile)('sh', ['-c', readRecipe()], { cwd, env: scriptEnv });
  });
  after(async () => {
    chat.close();
    await hub?.kill9();
    removeTempDirs();
  });

  it('posts nothing if nothing is new', async () => {
    await runRecipe();
    assert.deepEqual(posts, []);
  });

  it('posts JSON in which each entry has its bare URL, and its title is text', async () => {
    const title = '@here "Quotes" \\ <!channel> & a lone ` stay text';
    await shop.print('add', 'learning', title, '-m', 'We saw it twice.', '--share');
    await runRecipe();
    assert.deepEqual(
      posts.map(({ type }) => type),
      ['application/json'],
    );
    const { text: digest } = JSON.parse(posts[0]?.body ?? '') as { text: string };

    const link = (await shop.print('show', '1', '--link')).trim();
    assert.equal(parseEntryLink(link)?.webAddress, `https://hub.test:${hub?.port}`);
    const [heading, ...lines] = digest.split('\n');
    assert.match(heading ?? '', /^New in ctx since [\d-]+$/);
    assert.deepEqual(lines, [
      '',
      '`shop`',
      '',
      `- Learning: \`@\u200Bhere "Quotes" \\ \uFF1C!channel\uFF1E & a lone ' stay text\` · \`ada\` · \`ctx show 1\` · ${link}`,
      '  `We saw it twice.`',
    ]);
  });

  it('fails if the chat rejects the post, and posts no old news if the hub is offline', async () => {
    status = 403;
    await assert.rejects(runRecipe(), /403/);
    const postCount = posts.length;
    await hub?.stop();
    await assert.rejects(runRecipe(), /Cannot connect/);
    assert.equal(posts.length, postCount);
  });
});
