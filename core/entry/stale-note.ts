/** Kept apart from `status.ts`, so that the web UI doesn't load its word lists. No I/O. */
import { blankFencedCode } from '../base/code-fence';
import { omitRecordProse } from './record-content';

/** Returns the "not confirmed" note that a project adds when an entry refers to deleted code. */
export const getStaleNote = (content: string): string | undefined =>
  /^\*\*Not confirmed\*\*: (.+)$/m.exec(blankFencedCode(omitRecordProse(content)))?.[1];
