/**
 * Makes recorded data look as if it had been written in another folder, for a hub on another port. A project's state is
 * signed for its path, so this signs it again, as the protocol reference says under "Signatures". It uses no code of
 * the product, which would hide a change to the format.
 */

import { createCipheriv, createDecipheriv, createHash, createHmac } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';

interface Change<T> {
  readonly from: T;
  readonly to: T;
}

const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const NODE_ID_LENGTH = 12;
/** The host name that the recorded hubs saw. */
const RECORDED_HOST = 'server';

const hmac = (key: Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest();
const getFolderName = (key: Buffer): string => hmac(key, 'folder').toString('hex', 0, 8);
const list = (folder: string): string[] => (fs.existsSync(folder) ? fs.readdirSync(folder) : []);

function sign(key: Buffer, fileName: string, fields: string): string {
  return `{"seal":"${hmac(key, `${fileName}\n${fields}`).toString('base64url', 0, 16)}",${fields}`;
}

function encryptAgain(token: string, keys: Change<Buffer>): string {
  const bytes = Buffer.from(token, 'base64url');
  const nonce = bytes.subarray(0, NONCE_BYTES);
  const decipher = createDecipheriv('aes-256-gcm', keys.from, nonce).setAuthTag(bytes.subarray(-TAG_BYTES));
  const plain = Buffer.concat([decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES)), decipher.final()]);
  const cipher = createCipheriv('aes-256-gcm', keys.to, nonce);
  return Buffer.concat([nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]).toString('base64url');
}

function signAgain(file: string, keys: Change<Buffer>, rewrite: (text: string) => string): void {
  const name = path.basename(file);
  const lines: string[] = [];
  for (const line of fs.readFileSync(file, 'utf8').split('\n')) {
    const fields = line.slice(line.indexOf(',') + 1);
    if (line !== sign(keys.from, name, fields)) {
      lines.push(line);
      continue;
    }
    const moved = rewrite(fields).replace(/(?<="token":")[^"]+/, (token) => encryptAgain(token, keys));
    lines.push(sign(keys.to, name, moved));
  }
  fs.writeFileSync(file, lines.join('\n'));
}

function relocateProject(home: string, project: Change<string>, rewrite: (text: string) => string): void {
  const keyFile = path.join(home, '.ctx/.ctx.key');
  // A user who has never connected has signed nothing.
  if (!fs.existsSync(keyFile)) return;
  const userKey = fs.readFileSync(keyFile);
  const keys = {
    from: hmac(userKey, `ctx-place.v1\n${project.from}`),
    to: hmac(userKey, `ctx-place.v1\n${project.to}`),
  };
  const names = { from: getFolderName(keys.from), to: getFolderName(keys.to) };
  const move = (from: string, to: string): void => {
    for (const name of list(from)) if (name.endsWith('.jsonl')) signAgain(path.join(from, name), keys, rewrite);
    if (fs.existsSync(from)) fs.renameSync(from, to);
  };
  const state = path.join(project.to, '.context/hub');
  move(path.join(state, names.from), path.join(state, names.to));

  // The name of the state's backup has the project folder's inode and creation time.
  const backups = path.join(home, '.ctx/projects');
  const backup = list(backups).find((name) => name.startsWith(names.from));
  if (backup === undefined) return;
  const { ino, birthtimeMs } = fs.statSync(project.to, { bigint: true });
  move(path.join(backups, backup), path.join(backups, `${names.to}-${ino.toString(36)}-${birthtimeMs.toString(36)}`));
}

/** The ID of a hub on PostgreSQL depends on its host and path. With a new one, it would no longer run its mirrors. */
function relocateNode(oldFolder: string, folder: string, dataDir: string): void {
  const seedFile = path.join(folder, dataDir, 'node.id');
  if (!fs.existsSync(seedFile)) return;
  const seed = fs.readFileSync(seedFile, 'utf8').trim();
  const getId = (host: string, place: string): string =>
    createHash('sha256').update([seed, host, place].join('\n')).digest('hex').slice(0, NODE_ID_LENGTH);
  const from = getId(RECORDED_HOST, `${oldFolder}/${dataDir}`);
  const to = getId(os.hostname(), path.join(folder, dataDir));

  for (const name of fs.readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    const file = path.join(folder, name);
    if (/\.(?:json|sql)$/.test(name)) fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replaceAll(from, to));
  }
}

export function relocate(oldFolder: string, folder: string, addresses: Change<string>): void {
  const rewrite = (text: string): string =>
    text.replaceAll(oldFolder, () => JSON.stringify(folder).slice(1, -1)).replaceAll(addresses.from, addresses.to);
  const rewriteJsonFiles = (parent: string): void => {
    for (const name of list(parent)) {
      const file = path.join(parent, name);
      if (name.endsWith('.json')) fs.writeFileSync(file, rewrite(fs.readFileSync(file, 'utf8')));
    }
  };

  rewriteJsonFiles(path.join(folder, 'hub'));
  for (const index of [0, 1, 2]) relocateNode(oldFolder, folder, `${index}/data`);
  for (const user of list(path.join(folder, 'users'))) {
    const home = path.join(folder, 'users', user);
    rewriteJsonFiles(path.join(home, '.ctx'));
    for (const name of list(home)) {
      const project = { from: `${oldFolder}/users/${user}/${name}`, to: path.join(home, name) };
      if (fs.existsSync(path.join(project.to, '.context/hub'))) relocateProject(home, project, rewrite);
    }
  }
}
