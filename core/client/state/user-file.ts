/** A JSON file about one user of one hub, which all of their projects, terminals and editor windows share. */

import fs from 'node:fs';
import path from 'node:path';
import { tryParseJson } from '../../base/try-parse-json';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { withFileErrors } from '../../machine/files/file-errors';
import { withLock } from '../../machine/files/file-lock';
import { ctxHome, type Env, PRIVATE_DIR_MODE, PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { readRegularFile } from '../../machine/files/regular-file';
import { sha256Hex } from '../../machine/files/sha256';
import { getPersonName } from '../../model/entry/entry';
import type { Connection } from './connection-file';

export type HubUser = Pick<Connection, 'hub_id' | 'client'>;

export class UserFile<Content> {
  /** @param parse gets undefined for a missing or corrupt file */
  constructor(
    private readonly folder: string,
    private readonly parse: (value: unknown, user: HubUser) => Content,
  ) {}

  getPath(env: Env, { hub_id, client }: HubUser): string {
    return ctxHome(env, this.folder, `${sha256Hex(`${hub_id} ${getPersonName(client)}`).slice(0, 16)}.json`);
  }

  async read(env: Env, user: HubUser): Promise<Content> {
    const file = await readRegularFile(this.getPath(env, user));
    return this.parse(tryParseJson(file?.bytes.toString('utf8') ?? ''), user);
  }

  /**
   * @param change may be called twice. It returns its argument to leave the file as it is.
   * @returns the content before and after the change
   */
  async edit(
    env: Env,
    user: HubUser,
    change: (content: Content) => Content,
  ): Promise<Record<'before' | 'after', Content>> {
    // Most calls change nothing, so they needn't take the lock.
    const stored = await this.read(env, user);
    if (change(stored) === stored) return { before: stored, after: stored };

    const file = this.getPath(env, user);
    withFileErrors('write', file, () => fs.mkdirSync(path.dirname(file), { recursive: true, mode: PRIVATE_DIR_MODE }));
    return withLock(`${file}.lock`, { resourceName: file }, async () => {
      const before = await this.read(env, user);
      const after = change(before);
      await writeFileAtomic(file, `${JSON.stringify(after)}\n`, { mode: PRIVATE_FILE_MODE, lockHeld: true });
      return { before, after };
    });
  }
}
