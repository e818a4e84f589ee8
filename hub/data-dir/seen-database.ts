/** The files in which a hub on PostgreSQL notes what it has seen of the database, and that the database has lost some. */

import * as z from 'zod';
import { NodeCopy } from './node-copy';

export const positionSchema = z.object({
  sequence: z.number(),
  digest: z.string(),
  clientsVersion: z.number(),
  /** The time of the last loss that the database had a record of, or '' for none. An older file lacks it. */
  lossAt: z.string().optional(),
});
export type SeenPosition = Readonly<z.infer<typeof positionSchema>>;
export const SEEN_POSITION = new NodeCopy('seen-position', 'position', positionSchema);

export const lossSchema = z.object({
  /** When this hub noticed it. */
  at: z.string(),
  /** What it has repeated, such as `removed bob`. */
  repeated: z.array(z.string()),
  /** What it couldn't repeat, and why. */
  failed: z.array(z.string()),
  has_paused_mirrors: z.boolean(),
});
export type DatabaseLoss = Readonly<z.infer<typeof lossSchema>>;
/** It exists until an operator dismisses the alert. */
export const DATABASE_LOSS = new NodeCopy('database-loss', 'loss', lossSchema);
