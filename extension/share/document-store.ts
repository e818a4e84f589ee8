/**
 * Keeps each entry that is being written in a Markdown file of its own, outside the project. So saving it changes
 * nothing that Git, an agent or the hub can see. That file is the entry's "document". Its "purpose", stored beside it,
 * says which project it is for, and whether it adds, edits or replaces an entry. Does not import `vscode`.
 */

import fs from 'node:fs';
import path from 'node:path';
import { v7 as uuid } from 'uuid';
import * as z from 'zod';
import { tryParseJson } from '../../core/base/try-parse-json';
import { parseNewDocument } from '../../core/documents/authoring/entry-document';
import { writeFileAtomic } from '../../core/machine/files/atomic-file';
import { withFileErrors } from '../../core/machine/files/file-errors';
import { listDirectory, readRegularFile } from '../../core/machine/files/regular-file';
import { toLf } from '../../core/model/context-files/fields';
import { ENTRY_TYPES } from '../../core/model/entry/entry';
import { getTypeInfo } from '../../core/model/entry/entry-types';
import { toPlainTitle } from '../../core/model/entry/untrusted-text';

const FORMAT = 1;
const PURPOSE_FILE = 'entry.json';
const MAX_TITLE_LENGTH = 40;

const purposeSchema = z.object({
  format: z.literal(FORMAT),
  /** The project's folder. */
  root: z.string(),
  type: z.enum(ENTRY_TYPES),
  /** The text that the document started with. It isn't worth keeping, because the user hasn't written any of it. */
  untouchedText: z.string(),
  /** The entry that the document edits, and its Markdown at the time. */
  original: z.object({ id: z.string(), text: z.string() }).optional(),
  /** The entry's images, which the document shows as copies. See `document-images.ts`. */
  images: z.array(z.object({ name: z.string(), link: z.string() })).optional(),
  replaces: z.object({ id: z.string(), title: z.string() }).optional(),
  section: z.string().optional(),
  priority: z.string().optional(),
});

/** What to do with a document's text once it is finished. */
export type DocumentPurpose = Readonly<Omit<z.infer<typeof purposeSchema>, 'format'>>;

export interface EntryDocument extends DocumentPurpose {
  readonly file: string;
}

export interface SavedDocument extends EntryDocument {
  readonly text: string;
}

/** Whether the user would lose something if the document were deleted. */
export function hasUserText({ untouchedText }: DocumentPurpose, text: string): boolean {
  const trimmedText = toLf(text).trim();
  return trimmedText !== '' && trimmedText !== untouchedText.trim();
}

/** Names the file, and therefore the tab, such as `Edit - Use UTC.md`. The first word keeps it apart from the entry's page. */
function nameFile({ type, original, replaces }: DocumentPurpose, text: string): string {
  const newVerb = replaces === undefined ? 'New' : 'Replace';
  const verb = original === undefined ? newVerb : 'Edit';
  const { title } = replaces ?? parseNewDocument(type, text);
  const portableTitle = toPlainTitle(title, MAX_TITLE_LENGTH)
    .replaceAll(/[\\/:*?"<>|\s]+/g, ' ')
    .trim();
  return portableTitle === '' ? `${verb} ${getTypeInfo(type).name}.md` : `${verb} - ${portableTitle}.md`;
}

/** Each document has a folder of its own, so that its tab can have a plain name. */
export class DocumentStore {
  constructor(readonly folder: string) {}

  async create(purpose: DocumentPurpose, text: string): Promise<EntryDocument> {
    const folder = path.join(this.folder, uuid());
    const document = { ...purpose, file: path.join(folder, nameFile(purpose, text)) };
    withFileErrors('write to', folder, () => {
      fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
      fs.writeFileSync(document.file, text);
    });
    await this.update(document);
    return document;
  }

  async update({ file, ...purpose }: EntryDocument): Promise<void> {
    await writeFileAtomic(path.join(path.dirname(file), PURPOSE_FILE), JSON.stringify({ ...purpose, format: FORMAT }));
  }

  /** @returns undefined for any other file */
  async find(file: string): Promise<EntryDocument | undefined> {
    const folder = path.dirname(file);
    if (path.relative(this.folder, path.dirname(folder)) !== '' || path.extname(file) !== '.md') return undefined;
    const json = (await readRegularFile(path.join(folder, PURPOSE_FILE)))?.bytes.toString();
    const { data: purpose } = purposeSchema.safeParse(tryParseJson(json ?? ''));
    return purpose && { ...purpose, file };
  }

  /** Lists the documents of all projects, oldest first. */
  async list(): Promise<SavedDocument[]> {
    const folders = listDirectory(this.folder).map((name) => path.join(this.folder, name));
    const files = folders.flatMap((folder) => listDirectory(folder).map((name) => path.join(folder, name)));
    const documents = await Promise.all(files.sort().map((file) => this.read(file)));
    return documents.filter((document) => document !== undefined);
  }

  async read(file: string): Promise<SavedDocument | undefined> {
    const document = await this.find(file);
    const text = document && (await readRegularFile(file))?.bytes.toString();
    return document === undefined || text === undefined ? undefined : { ...document, text };
  }

  remove({ file }: EntryDocument): void {
    const folder = path.dirname(file);
    withFileErrors('delete', folder, () => fs.rmSync(folder, { recursive: true, force: true }));
  }
}
