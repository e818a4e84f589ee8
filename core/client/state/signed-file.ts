/** A file of JSON lines that this user's ctx has sealed. Writers must hold the lock that belongs to the file. */
import { createCipheriv, createDecipheriv, createHmac, randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { appendLines, splitCompleteLines } from '../../machine/files/append-file';
import { createOnce, writeFileAtomic } from '../../machine/files/atomic-file';
import { withFileErrors } from '../../machine/files/file-errors';
import { createParseCache, readRegularFile } from '../../machine/files/regular-file';
import {
  ctxHome,
  type Env,
  isWindows,
  PRIVATE_DIR_MODE,
  PRIVATE_FILE_MODE,
  syncDirectorySync,
} from '../../machine/files/platform';

export interface SignedLines {
  readonly values: readonly object[];
  /** Lines without a seal that is valid here. They came with a repository, or from another user of the folder. */
  readonly foreign: readonly string[];
}

const opened = createParseCache<SignedLines>();

export class SignedFile {
  private readonly name: string;

  constructor(
    readonly file: string,
    private readonly seal: Signer,
  ) {
    this.name = path.basename(file);
  }

  async read(): Promise<SignedLines> {
    const { bytes = Buffer.alloc(0) } = (await readRegularFile(this.file)) ?? {};
    return opened(`${this.seal.id} ${this.file}`, bytes, () => this.open(bytes));
  }

  private open(bytes: Buffer): SignedLines {
    const values: object[] = [];
    const foreign: string[] = [];
    for (const line of splitCompleteLines(bytes)) {
      const value = this.seal.verify(this.name, line);
      if (value === undefined) foreign.push(line);
      else values.push(value);
    }
    return { values, foreign };
  }

  /** Durable when it resolves. */
  append(values: readonly object[]): Promise<void> {
    return appendLines(this.file, this.lines(values));
  }

  replace(values: readonly object[], lockHeld = true): Promise<void> {
    const text = this.lines(values).map((line) => `${line}\n`);
    return writeFileAtomic(this.file, text.join(''), { mode: PRIVATE_FILE_MODE, forceMode: true, lockHeld });
  }

  private lines(values: readonly object[]): string[] {
    return values.map((value) => this.seal.sign(this.name, value));
  }
}

const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const ID_BYTES = 8;
const SEAL_BYTES = 16;

/** A sealed line is a JSON object whose first member is the seal of all the others. */
const BEGIN = '{"seal":"';
const MEMBERS_AT = BEGIN.length + Math.ceil((SEAL_BYTES * 4) / 3) + '",'.length;

/**
 * Distinguishes what this user's ctx wrote in a project from what came with the repository (PROTOCOL.md, section
 * "Signatures"). It is valid for one user, one place of the project's folder and one file. A line that was copied from
 * elsewhere is as invalid as a forged one.
 */
export class Signer {
  private readonly key: Buffer;
  /** Name of this user's own folder below `.context/hub`. It reveals nothing about the key. */
  readonly id: string;

  constructor(userKey: Uint8Array, place: string) {
    this.key = createHmac('sha256', userKey).update(`ctx-place.v1\n${place}`).digest();
    this.id = this.mac('folder').subarray(0, ID_BYTES).toString('hex');
  }

  sign(file: string, value: object): string {
    const members = JSON.stringify(value).slice(1);
    return `${BEGIN}${this.of(file, members)}",${members}`;
  }

  /** @returns the sealed value; `undefined` when this user did not write the line into that file here */
  verify(file: string, line: string): object | undefined {
    const members = line.slice(MEMBERS_AT);
    if (line.slice(0, MEMBERS_AT) !== `${BEGIN}${this.of(file, members)}",`) return undefined;
    return JSON.parse(`{${members}`) as object;
  }

  /** For text that must stay secret from people who can only read the folder. */
  encrypt(text: string): string {
    const nonce = randomBytes(NONCE_BYTES);
    const cipher = createCipheriv(CIPHER, this.key, nonce);
    const secret = Buffer.concat([cipher.update(text, 'utf8'), cipher.final()]);
    return Buffer.concat([nonce, secret, cipher.getAuthTag()]).toString('base64url');
  }

  /** @param encrypted from a sealed line, which proves that this user encrypted it here */
  decrypt(encrypted: string): string {
    const bytes = Buffer.from(encrypted, 'base64url');
    const decipher = createDecipheriv(CIPHER, this.key, bytes.subarray(0, NONCE_BYTES));
    decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
    const text = decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES));
    return Buffer.concat([text, decipher.final()]).toString('utf8');
  }

  private of(file: string, members: string): string {
    return this.mac(`${file}\n${members}`).toString('base64url', 0, SEAL_BYTES);
  }

  private mac(text: string): Buffer {
    return createHmac('sha256', this.key).update(text).digest();
  }
}

/** This user's key, `~/.ctx/.ctx.key`. It seals what ctx stores in projects, and is never stored in one. */
export const KEY_BYTES = 32;

export const userKeyPath = (env: Env): string => ctxHome(env, '.ctx.key');

const isDamaged = (file: string): boolean =>
  (fs.statSync(file, { throwIfNoEntry: false })?.size ?? KEY_BYTES) !== KEY_BYTES;

/** @returns `undefined` when the key is missing or damaged; in both cases it has sealed nothing here */
export function readUserKey(env: Env): Buffer | undefined {
  const file = userKeyPath(env);
  return withFileErrors('read', file, () =>
    isDamaged(file) || !fs.existsSync(file) ? undefined : fs.readFileSync(file),
  );
}

/** For callers that are about to seal something. A damaged key is kept under another name. */
export function ensureUserKey(env: Env): Buffer {
  const existing = readUserKey(env);
  if (existing !== undefined) return existing;
  const file = userKeyPath(env);
  return withFileErrors('write', file, () => {
    const folder = path.dirname(file);
    fs.mkdirSync(folder, { recursive: true, mode: PRIVATE_DIR_MODE });
    if (!isWindows) fs.chmodSync(folder, PRIVATE_DIR_MODE);
    if (isDamaged(file)) fs.renameSync(file, `${file}.damaged`);
    // Of two processes at the same time, the second one uses the first one's key.
    if (createOnce(file, randomBytes(KEY_BYTES), true)) syncDirectorySync(folder);
    return fs.readFileSync(file);
  });
}
