/**
 * Stores the vectors for semantic search in `entries.vectors`, a SQLite file, so that the model needn't process every
 * entry and guide again after a restart. A vector is looked up by the hash of its text.
 */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import { Database } from '../../core/machine/database/database';
import { withFileErrors } from '../../core/machine/files/file-errors';
import { readFreeBytes } from '../data-dir/disk';
import { DIMENSIONS, type StoredVector, toStoredVector } from './vectors';

const SCHEMA = {
  version: 1,
  statements: 'create table vectors (hash text primary key, vector text not null) without rowid',
};
/** The remaining disk space is left for the log. */
const MIN_FREE_BYTES = 128 * 1024 * 1024;
const ROWS_PER_READ = 2_000;

/**
 * Deletes the vectors when no model process can erase those of redacted entries.
 * @throws HubError
 */
export function removeVectors(file: string): void {
  for (const name of [file, `${file}-journal`]) withFileErrors('delete', name, () => fs.rmSync(name, { force: true }));
}

export class VectorFile {
  private readonly database: Database;

  /** @param warn receives an error that only makes the next start slower */
  constructor(
    private readonly file: string,
    private readonly warn: (message: string) => void,
  ) {
    const onCorrupt = (): void => warn(`${file} was corrupt, so everything will be indexed again.`);
    this.database = new Database({ file, resourceName: 'the vectors', schema: SCHEMA, onCorrupt });
  }

  async load(): Promise<Map<string, StoredVector>> {
    const vectors = new Map<string, StoredVector>();
    const query = 'select hash, vector from vectors where hash > ? order by hash limit ?';
    await this.removeOnError(
      this.database.read((sql) => {
        for (let rows = sql.all(query, '', ROWS_PER_READ); rows.length > 0;) {
          for (const { hash, vector } of rows) {
            const components = new Int8Array(Buffer.from(String(vector), 'base64'));
            if (components.length === DIMENSIONS) vectors.set(String(hash), toStoredVector(components));
          }
          rows = sql.all(query, String(rows.at(-1)?.['hash']), ROWS_PER_READ);
        }
      }),
    );
    return vectors;
  }

  async save(vectors: ReadonlyMap<string, StoredVector>): Promise<void> {
    if (vectors.size === 0 || (await readFreeBytes(path.dirname(this.file))) < MIN_FREE_BYTES) return;
    await this.removeOnError(
      this.database.write((sql) => {
        for (const [hash, { components }] of vectors)
          sql.run('insert or replace into vectors values (?, ?)', hash, Buffer.from(components).toString('base64'));
      }),
    );
  }

  /** Overwrites the vectors on disk, because a vector reveals much of its text. */
  async erase(hashes: readonly string[]): Promise<void> {
    if (hashes.length === 0) return;
    const statement = 'delete from vectors where hash in (select value from json_each(?))';
    await this.removeOnError(this.database.write((sql) => sql.run(statement, JSON.stringify(hashes))));
  }

  /**
   * Deletes the file if the work fails, because a file that can't be changed could keep a vector that must be erased.
   */
  private async removeOnError(work: Promise<unknown>): Promise<void> {
    try {
      await work;
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      this.warn(error.message);
      await this.database.remove();
    }
  }
}
