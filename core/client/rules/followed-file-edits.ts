/** Finds followed files that were edited by hand. Their checksum can't: it covers only the rules, and isn't secret. */
import { decodeTextFile } from '../../rules/base/decode';
import { getFollowedFile } from '../../rules/formats/followed-file';
import { MAX_FOLLOWED_FILE_BYTES } from '../../rules/base/limits';
import type { Weakening } from '../../rules/weakening';
import type { CommittedRules } from './committed-rules';
import { readWorkingTreeFile } from './working-tree';

const readVersionHeader = (text: string): string | undefined => /^source: .*\r?\nversion: .*/m.exec(text)?.[0];
/** Formatters and Git's line ending conversion may change whitespace. */
const removeWhitespace = (text = ''): string => text.replaceAll(/\s+/g, '');

/** Lists the followed files whose text has changed although they still name the same version of their source. */
export function findFollowedFileEdits(root: string, { followedTexts }: CommittedRules): Weakening[] {
  return [...followedTexts].flatMap(([id, previousText]): Weakening[] => {
    const file = getFollowedFile(id);
    const bytes = readWorkingTreeFile(root, file, MAX_FOLLOWED_FILE_BYTES)?.bytes;
    const currentText = (bytes && decodeTextFile(bytes)) ?? '';
    const versionHeader = removeWhitespace(readVersionHeader(previousText));
    const isEdited =
      versionHeader !== '' &&
      versionHeader === removeWhitespace(readVersionHeader(currentText)) &&
      removeWhitespace(previousText) !== removeWhitespace(currentText);
    const message = `Edits the rules from ${id} without a new version of that source`;
    return isEdited ? [{ id, kind: 'edited', file, line: 1, message }] : [];
  });
}
