/** What a mirror says about its versions, in `meta.tool`. Released clients drop any other key. No I/O. */
import type { EntryMeta } from './entry';

export interface MirrorMeta {
  /** Whether the version was converted from a decision record. */
  readonly isRecord: boolean;
  /** Whether it isn't news: it repeats the text that counted, or is one of many in the first pass. */
  readonly isBacklog: boolean;
}

export const MIRROR_TOOL_PREFIX = 'ctx-mirror';
export const BACKLOG_TOOL_SUFFIX = '-backlog';

export const formatMirrorTool = ({ isRecord, isBacklog }: MirrorMeta): string =>
  `${MIRROR_TOOL_PREFIX}${isRecord ? '-record' : ''}${isBacklog ? BACKLOG_TOOL_SUFFIX : ''}`;

/** @returns undefined unless a mirror published the version. In a mirrored project, anyone else's is a draft. */
export function parseMirrorMeta({ meta }: { readonly meta?: EntryMeta | undefined }): MirrorMeta | undefined {
  const { tool = '', draft } = meta ?? {};
  if (draft !== undefined || !tool.startsWith(MIRROR_TOOL_PREFIX)) return undefined;
  return { isRecord: tool.includes('-record'), isBacklog: tool.endsWith(BACKLOG_TOOL_SUFFIX) };
}
