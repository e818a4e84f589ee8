/** Tells a request to mark a guide from one for an entry. Both are named as `project/…`. */

import path from 'node:path';
import { parseGuideReference } from '../../core/documents/guides/guide';
import { isPage } from '../../core/documents/guides/page-names';
import type { MarkRequest } from '../../core/model/protocol/requests';
import { type GuideMark, guideMarkSchema } from '../state/guide-holds';
import type { LogEngine } from './log-engine';

/**
 * Accepts a path as a search prints it, with a line number.
 * @returns undefined if no guide can have this path
 */
export function parseGuidePath(text: string): string | undefined {
  const { name } = parseGuideReference(text);
  return isPage(name) ? path.posix.normalize(name) : undefined;
}

/** @returns undefined if the request can't be for a guide */
export const parseGuideMark = ({ mark, of: target }: MarkRequest): GuideMark | undefined =>
  guideMarkSchema.safeParse({ project: target.origin, path: parseGuidePath(target.id ?? ''), mark }).data;

/** An entry's ID wins over a guide's path. */
export async function findGuideMark(engine: LogEngine, request: MarkRequest): Promise<GuideMark | undefined> {
  const { id = '' } = request.of;
  const guideMark = parseGuideMark(request);
  if (guideMark === undefined) return undefined;
  await engine.catchUp();
  return (await engine.find({ origin: guideMark.project, id })) === undefined ? guideMark : undefined;
}
