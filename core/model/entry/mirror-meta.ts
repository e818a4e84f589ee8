/** What a mirror says about its versions, in `meta.tool`. */

import type { EntryMeta } from './entry';

export interface MirrorMeta {
  /** Whether the version was converted from a decision record. */
  readonly isRecord: boolean;
}

export const MIRROR_TOOL_PREFIX = 'ctx-mirror';

/** The tool of a version that only gives an unchanged record its present layout. */
export const REREAD_TOOL = `${MIRROR_TOOL_PREFIX}-record-reread`;

export const formatMirrorTool = ({ isRecord }: MirrorMeta): string =>
  `${MIRROR_TOOL_PREFIX}${isRecord ? '-record' : ''}`;

/** Whether a version differs from the one before it only because a mirror has read the same file again. */
export const isReread = ({ meta }: { readonly meta?: EntryMeta | undefined }): boolean =>
  meta?.draft === undefined && meta?.tool?.startsWith(REREAD_TOOL) === true;

/** @returns undefined unless a mirror published the version. In a mirrored project, anyone else's is a draft. */
export function parseMirrorMeta({ meta }: { readonly meta?: EntryMeta | undefined }): MirrorMeta | undefined {
  const { tool = '', draft } = meta ?? {};
  if (draft !== undefined || !tool.startsWith(MIRROR_TOOL_PREFIX)) return undefined;
  return { isRecord: tool.includes('-record') };
}
