/** Everything that a project knows, for a process that answers many questions, such as an editor or an agent's server. */
import { ENTRY_TYPES } from '../../entry/entry';
import { onFault } from '../../base/errors';
import { bareReferences } from '../../review/references';
import type { Filter, Hit, Question } from '../../search/search';
import { type Env, userHome } from '../../machine/files/platform';
import { projectToRead, readerIn } from './reader-project';
import { projectName } from '../state/connection-file';
import { searchEntries } from './entry-search';
import { entriesFor, knownEntries, type KnownEntry } from './load-entries';
import { findProject, type ProjectPaths, requireProject } from '../project/project-directory';
import { resolveTitles } from './reference-titles';
import { readingOf } from '../cache/project-cache';

interface KnowledgeOptions {
  /** In the project, unless a request names another folder. */
  readonly cwd: string;
  readonly env: Env;
  /** Gets each message about the files once. */
  readonly note: (message: string) => void;
  /** Called before each answer. @returns whether everything that the hub has is here */
  readonly fetch?: ((reader: ProjectPaths) => Promise<boolean>) | undefined;
}

export class Knowledge {
  private readonly noted = new Set<string>();
  /** By folder, if the hub was there. */
  private readonly currentAt = new Map<string, string | undefined>();

  constructor(private readonly options: KnowledgeOptions) {}

  get isInProject(): boolean {
    return findProject(this.options.cwd, userHome(this.options.env)) !== undefined;
  }

  /** Where to write. @param from the project's folder, if this process was not started in one */
  async place(from = this.options.cwd) {
    const paths = requireProject(from, userHome(this.options.env));
    return { paths, project: await projectName(paths, this.options.env, () => undefined) };
  }

  async search(question: Question, filter: Filter, from?: string): Promise<readonly Hit<KnownEntry>[]> {
    const { paths, wanted } = await this.ready(from);
    const isOwn = filter.project === wanted.project;
    const within = isOwn ? { ...filter, project: undefined } : filter;
    return searchEntries(paths, question, { own: true, received: !isOwn, ...wanted }, within);
  }

  async newest(from?: string): Promise<readonly KnownEntry[]> {
    const { paths, wanted } = await this.ready(from);
    return knownEntries(paths, wanted);
  }

  /** See {@link entriesFor}. */
  async entries(ids: readonly string[], from?: string): Promise<readonly (KnownEntry | undefined)[]> {
    const { paths, wanted } = await this.ready(from);
    return entriesFor(ids, paths, wanted, true);
  }

  /** See {@link resolveTitles}. */
  async withTitles(entries: readonly KnownEntry[], from?: string): Promise<readonly KnownEntry[]> {
    if (entries.every(({ content }) => bareReferences(content).length === 0)) return entries;
    const { paths, wanted } = await this.ready(from);
    return resolveTitles(entries, paths, wanted);
  }

  /** Until when everything was here for the last answer, RFC 3339; `undefined` if the hub never answered. */
  async receivedAt(from = this.options.cwd): Promise<string | undefined> {
    const current = this.currentAt.get(from);
    if (current !== undefined) return current;
    const { wanted } = await this.ready(from);
    return (await readingOf(wanted.reader, this.options.env).catch(onFault(() => undefined)))?.at;
  }

  private readonly note = (message: string): void => {
    if (!this.noted.has(message)) this.options.note(message);
    this.noted.add(message);
  };

  private async ready(from = this.options.cwd) {
    const { env, fetch } = this.options;
    const note = this.note;
    const paths = fetch === undefined ? requireProject(from, userHome(env)) : await projectToRead(from, env);
    const reader = fetch === undefined ? paths : await readerIn(paths, env);
    this.currentAt.set(from, (await fetch?.(reader)) === true ? new Date().toISOString() : undefined);
    const project = await projectName(paths, env, note);
    return { paths, wanted: { types: ENTRY_TYPES, project, archived: false, places: false, reader, env, note } };
  }
}
