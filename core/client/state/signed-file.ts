/** A JSON Lines file in which each line is signed with this user's key. Writers must hold the file's lock. */

import { createHash, createHmac, randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { appendLines, splitCompleteLines } from '../../machine/files/append-file';
import { createOnce, writeFileAtomic } from '../../machine/files/atomic-file';
import { decryptText, encryptText } from '../../machine/files/cipher';
import { withFileErrors } from '../../machine/files/file-errors';
import {
  ctxHome,
  type Env,
  isWindows,
  PRIVATE_DIR_MODE,
  PRIVATE_FILE_MODE,
  syncDirectorySync,
} from '../../machine/files/platform';
import { createParseCache, type ParsedBytes, readRegularFile } from '../../machine/files/regular-file';

export interface SignedLines {
  readonly values: readonly object[];
  /** Lines without a valid signature. Such lines come from the repository or from another user of the folder. */
  readonly unverifiedLines: readonly string[];
}

/** The end of a file's complete lines when it was read. */
export interface ReadPosition {
  readonly offset: number;
  /** The hash of everything before the offset, and of who verified it. */
  readonly sha256: string;
}

interface LaterLines extends Pick<SignedLines, 'values'> {
  /** If false, the earlier lines have changed, and `values` has all of the file's lines. */
  readonly isContinued: boolean;
  readonly end: ReadPosition;
}

const parseCached = createParseCache<SignedLines>();

export class SignedFile {
  private readonly name: string;

  constructor(
    readonly file: string,
    private readonly signer: Signer,
  ) {
    this.name = path.basename(file);
  }

  async read(): Promise<SignedLines> {
    return this.verifyFile(await this.readBytes());
  }

  /**
   * Reads only the lines that were appended since an earlier call, which may have been in another process.
   * @param start must be stored where the repository can't forge it, because the lines before it aren't verified again
   */
  async readAfter(start: ReadPosition | undefined): Promise<LaterLines> {
    const bytes = await this.readBytes();
    const endOffset = bytes.lastIndexOf('\n') + 1;
    const startOffset = Math.min(start?.offset ?? 0, endOffset);
    const laterBytes = bytes.subarray(startOffset, endOffset);

    const hash = createHash('sha256').update(this.signer.id).update(bytes.subarray(0, startOffset));
    const isContinued = hash.copy().digest('hex') === start?.sha256;
    const end = { offset: endOffset, sha256: hash.update(laterBytes).digest('hex') };

    const { values } = isContinued ? this.verifyLines(laterBytes, undefined) : this.verifyFile(bytes);
    return { values, isContinued, end };
  }

  private async readBytes(): Promise<Buffer> {
    const contents = await readRegularFile(this.file);
    return contents?.bytes ?? Buffer.alloc(0);
  }

  private verifyFile(bytes: Buffer): SignedLines {
    return parseCached(`${this.signer.id} ${this.file}`, bytes, (previous) => this.verifyLines(bytes, previous));
  }

  /**
   * Verifies the lines that were appended since the last read, or all of them if the file was rewritten. Sending and
   * syncing read a file after each batch that they append.
   */
  private verifyLines(bytes: Buffer, previous: ParsedBytes<SignedLines> | undefined): SignedLines {
    const knownBytes = previous?.bytes.subarray(0, previous.bytes.lastIndexOf('\n') + 1) ?? Buffer.alloc(0);
    const known = knownBytes.equals(bytes.subarray(0, knownBytes.length)) ? previous?.value : undefined;
    const values = [...(known?.values ?? [])];
    const unverifiedLines = [...(known?.unverifiedLines ?? [])];
    for (const line of splitCompleteLines(known === undefined ? bytes : bytes.subarray(knownBytes.length))) {
      const value = this.signer.verify(this.name, line);
      if (value === undefined) unverifiedLines.push(line);
      else values.push(value);
    }
    return { values, unverifiedLines };
  }

  /** Appends signed lines, which are safely on disk by the time the promise resolves. */
  append(values: readonly object[]): Promise<void> {
    return appendLines(this.file, this.signLines(values));
  }

  replace(values: readonly object[], { isLockHeld = true } = {}): Promise<void> {
    const lines = this.signLines(values).map((line) => `${line}\n`);
    return writeFileAtomic(this.file, lines.join(''), {
      mode: PRIVATE_FILE_MODE,
      forceMode: true,
      lockHeld: isLockHeld,
    });
  }

  private signLines(values: readonly object[]): string[] {
    return values.map((value) => this.signer.sign(this.name, value));
  }
}

const ID_BYTES = 8;
const SIGNATURE_BYTES = 16;

/** A signed line is a JSON object whose first field, `seal`, is the signature of all the other fields. */
const LINE_PREFIX = '{"seal":"';
const FIELDS_OFFSET = LINE_PREFIX.length + Math.ceil((SIGNATURE_BYTES * 4) / 3) + '",'.length;

/**
 * Signs and verifies lines, to distinguish data that this user's ctx wrote from data that came with the repository
 * (docs/reference/protocol/client-files.md#signatures). A signature is valid for one user, project location and file,
 * so a line copied from elsewhere fails verification just like a forged one.
 */
export class Signer {
  private readonly key: Buffer;
  /** The name of this user's folder in `.context/hub`. The name reveals nothing about the user's key. */
  readonly id: string;

  constructor(userKey: Uint8Array, location: string) {
    this.key = createHmac('sha256', userKey).update(`ctx-place.v1\n${location}`).digest();
    this.id = this.computeHmac('folder').subarray(0, ID_BYTES).toString('hex');
  }

  sign(file: string, value: object): string {
    const fields = JSON.stringify(value).slice(1);
    return `${LINE_PREFIX}${this.computeSignature(file, fields)}",${fields}`;
  }

  /** Returns the line's value, or `undefined` if its signature isn't valid for this user, location and file. */
  verify(file: string, line: string): object | undefined {
    const fields = line.slice(FIELDS_OFFSET);
    if (line.slice(0, FIELDS_OFFSET) !== `${LINE_PREFIX}${this.computeSignature(file, fields)}",`) return undefined;
    return JSON.parse(`{${fields}`) as object;
  }

  /** Encrypts text that must stay secret from anyone who can read the folder but doesn't have the key. */
  encrypt(text: string): string {
    return encryptText(this.key, text);
  }

  /**
   * @param ciphertext text from a verified line. The line's signature proves that this user encrypted the text at
   * this location.
   */
  decrypt(ciphertext: string): string {
    return decryptText(this.key, ciphertext);
  }

  private computeSignature(file: string, fields: string): string {
    return this.computeHmac(`${file}\n${fields}`).toString('base64url', 0, SIGNATURE_BYTES);
  }

  private computeHmac(text: string): Buffer {
    return createHmac('sha256', this.key).update(text).digest();
  }
}

/** The length of the user's key, `~/.ctx/.ctx.key`. The key signs data in projects but is never stored in a project. */
export const KEY_BYTES = 32;

export const userKeyPath = (env: Env): string => ctxHome(env, '.ctx.key');

const isCorrupt = (file: string): boolean =>
  (fs.statSync(file, { throwIfNoEntry: false })?.size ?? KEY_BYTES) !== KEY_BYTES;

/** Returns the user's key, or `undefined` if it's missing or corrupt. */
export function readUserKey(env: Env): Buffer | undefined {
  const file = userKeyPath(env);
  return withFileErrors('read', file, () =>
    isCorrupt(file) || !fs.existsSync(file) ? undefined : fs.readFileSync(file),
  );
}

/** Returns the user's key, creating it if needed. A corrupt key is renamed instead of deleted. */
export function ensureUserKey(env: Env): Buffer {
  const existingKey = readUserKey(env);
  if (existingKey !== undefined) return existingKey;
  const file = userKeyPath(env);
  return withFileErrors('write', file, () => {
    const folder = path.dirname(file);
    fs.mkdirSync(folder, { recursive: true, mode: PRIVATE_DIR_MODE });
    if (!isWindows) fs.chmodSync(folder, PRIVATE_DIR_MODE);
    if (isCorrupt(file)) fs.renameSync(file, `${file}.damaged`);
    // If two processes race to create the key, both use the key that was written first.
    if (createOnce(file, randomBytes(KEY_BYTES), true)) syncDirectorySync(folder);
    return fs.readFileSync(file);
  });
}
