/** A JSON file in which a node copies a part of the hub's state, in case its database goes back in time. */

import path from 'node:path';
import * as z from 'zod';
import { tryParseJson } from '../../core/base/try-parse-json';
import type { Disk } from './disk';
import { readWholeFile, removeIfExists, replaceWholeFile } from './durable-file';

const FORMAT = 1;

export class NodeCopy<Value> {
  /** @param field the property that has the value */
  constructor(
    private readonly name: string,
    private readonly field: string,
    private readonly schema: z.ZodType<Value>,
  ) {}

  /** @returns undefined if the file is missing, corrupt or another hub's */
  async read(disk: Disk, dataDir: string, hubId: string): Promise<Value | undefined> {
    const bytes = await readWholeFile(disk, this.getPath(dataDir));
    const fileSchema = z.looseObject({ format: z.literal(FORMAT), hub: z.literal(hubId) });
    const file = fileSchema.safeParse(tryParseJson(bytes?.toString() ?? '')).data;
    return this.schema.safeParse(file?.[this.field]).data;
  }

  write(disk: Disk, dataDir: string, hub: string, value: Value): Promise<void> {
    const json = JSON.stringify({ format: FORMAT, hub, [this.field]: value });
    return replaceWholeFile(disk, this.getPath(dataDir), Buffer.from(`${json}\n`));
  }

  remove(disk: Disk, dataDir: string): Promise<void> {
    return removeIfExists(disk, this.getPath(dataDir));
  }

  private getPath(dataDir: string): string {
    return path.join(dataDir, `${this.name}.json`);
  }
}
