/** Reads the Git attributes that affect how a file is checked and fixed. */

import { readGit, splitNul, withTemporaryIndex } from './stream';

export interface FileAttributes {
  /** The name of the clean/smudge filter. ctx never runs it. */
  readonly filter?: string;
  /** The encoding of the working tree copy. Git stores such a file as UTF-8. */
  readonly 'working-tree-encoding'?: string;
  readonly 'linguist-generated'?: string;
  /** The encoding in which Git's viewers show the file. Git doesn't convert it. */
  readonly encoding?: string;
  /** Present if the attribute is unset. `binary` unsets both. */
  readonly text?: false;
  readonly diff?: false;
}

/** Files without attributes are left out. */
export type AttributesByPath = ReadonlyMap<string, FileAttributes>;

const VALUE_ATTRIBUTES = ['filter', 'working-tree-encoding', 'linguist-generated', 'encoding'];
const CHECK_ATTRIBUTES = ['check-attr', '-z', '--stdin', ...VALUE_ATTRIBUTES, 'text', 'diff'];

const toInput = (files: readonly string[]): string => files.map((file) => `${file}\0`).join('');

/** Parses the output of `git check-attr -z`, which has three fields for each attribute: file, name and value. */
function parseAttributes(output: string): AttributesByPath {
  const attributes = new Map<string, FileAttributes>();
  const fields = splitNul(output);
  for (let index = 0; index < fields.length; index += 3) {
    const [file = '', name = '', value = ''] = fields.slice(index, index + 3);
    if (!VALUE_ATTRIBUTES.includes(name)) {
      if (value === 'unset') attributes.set(file, { ...attributes.get(file), [name]: false });
      continue;
    }

    // A bare `linguist-generated` means yes, but a bare `filter` or `encoding` names nothing.
    const meaninglessValue = name === 'linguist-generated' ? 'false' : 'set';
    const isAbsent = ['unspecified', 'unset', '', meaninglessValue].includes(value);
    if (!isAbsent) attributes.set(file, { ...attributes.get(file), [name]: value });
  }
  return attributes;
}

/** Reads the attributes that the working tree gives to repository-relative paths. */
export async function readAttributes(repository: string, files: readonly string[]): Promise<AttributesByPath> {
  if (files.length === 0) return new Map();
  return parseAttributes(await readGit(repository, CHECK_ATTRIBUTES, { input: toInput(files) }));
}

/** Reads the attributes as of a commit. `git check-attr --source` would do the same, but needs Git 2.40. */
export const readCommittedAttributes = (
  repository: string,
  commit: string,
  files: readonly string[],
): Promise<AttributesByPath> =>
  withTemporaryIndex(async (runOnIndex) => {
    await runOnIndex(repository, ['read-tree', commit]);
    return parseAttributes(await runOnIndex(repository, [...CHECK_ATTRIBUTES, '--cached'], toInput(files)));
  });
