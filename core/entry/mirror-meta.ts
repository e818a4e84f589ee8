/** What a mirror says about its versions, in `meta.tool`. Released clients drop any other key. No I/O. */
import type { EntryMeta } from './entry';

export interface MirrorMeta {
  /** Whether the version was converted from a decision record. */
  readonly isRecord: boolean;
}

export const MIRROR_TOOL_PREFIX = 'ctx-mirror';

export const formatMirrorTool = ({ isRecord }: MirrorMeta): string =>
  `${MIRROR_TOOL_PREFIX}${isRecord ? '-record' : ''}`;

/** @returns undefined unless a mirror published the version. In a mirrored project, anyone else's is a draft. */
export function parseMirrorMeta({ meta }: { readonly meta?: EntryMeta | undefined }): MirrorMeta | undefined {
  const { tool = '', draft } = meta ?? {};
  if (draft !== undefined || !tool.startsWith(MIRROR_TOOL_PREFIX)) return undefined;
  return { isRecord: tool.includes('-record') };
}
