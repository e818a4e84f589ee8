/** Finds out from the audit log whether this node was rolled back. */

import fs from 'node:fs/promises';
import * as z from 'zod';
import { tryParseJson } from '../../../core/base/try-parse-json';
import { listAuditFiles } from '../../monitoring/audit-log';

const startSchema = z.object({ at: z.string(), event: z.literal('hub_start'), version: z.string().regex(/^0\.\d\./) });

/** Whether a version before 0.10.0 has started on this data directory since that time. */
export async function hasRunOlderVersion(dataDir: string, sinceMs: number): Promise<boolean> {
  for (const file of listAuditFiles(dataDir)) {
    const lines = (await fs.readFile(file, 'utf8').catch(() => '')).split('\n');
    for (const line of lines.filter((text) => text.includes('"hub_start"'))) {
      const start = startSchema.safeParse(tryParseJson(line)).data;
      if (start !== undefined && Date.parse(start.at) > sinceMs) return true;
    }
  }
  return false;
}
