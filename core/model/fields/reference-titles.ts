/**
 * The title that follows a reference in a file, as in `**Replaces**: (0198a2) "Use offsets"`. It is for people who read
 * the file or its diff, and isn't part of the entry's content. So it isn't shared, searched or compared: on the hub, it
 * would outlive a retraction, and could name an entry that was never shared.
 */

import { blankFencedCode } from '../../base/code-fence';

/** A formatter may wrap the line at any space. */
const SPACE = String.raw`(?:[ \t]{1,9}|[ \t]{0,9}\n[ \t]{0,9})`;
const QUOTED_TEXT = String.raw`["“](?:[^"“”\n]|\n(?![ \t]{0,9}\n)){1,400}["”]`;
const TITLE = `${SPACE}(?:${QUOTED_TEXT}|<!--${SPACE}${QUOTED_TEXT}${SPACE}-->)`;
const ID = String.raw`\([\w.:/-]{1,200}\)`;
/** Allows no space around the colon, because the content of entries that are already shared must not change. */
const LABEL_END = String.raw`(?:\*\*:|:\*\*)`;
const TITLED_REFERENCE = new RegExp(`(${ID})${TITLE}`, 'g');
/** Matches only at the start of a line, because prose may have the same words. Below a newer status, one has no label. */
const REFERENCES = new RegExp(
  String.raw`^[ \t]{0,9}(?:(?:\*\*Status${LABEL_END}${SPACE})?Superseded by ${ID}${TITLE}|\*\*Replaces${LABEL_END}(?:[;,]?${SPACE}?${ID}(?:${TITLE})?){1,1000})`,
  'gm',
);

/** @param text has LF line endings */
export function removeReferenceTitles(text: string): string {
  // Every command parses every entry, and few entries have such a title.
  if (!/\)\s{1,20}["“<]/.test(text)) return text;
  let result = '';
  let offset = 0;
  for (const { 0: references, index } of blankFencedCode(text).matchAll(REFERENCES)) {
    result += text.slice(offset, index) + references.replaceAll(TITLED_REFERENCE, '$1');
    offset = index + references.length;
  }
  return result + text.slice(offset);
}
