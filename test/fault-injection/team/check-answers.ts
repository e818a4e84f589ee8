/**
 * The first two invariants: after a sync, every surface agrees about each entry, and nobody gets outdated or retired
 * text without a note.
 */

import { readEditor } from './editor';
import { listExpectedStates, type State } from './expected-states';
import type { Model, Version } from './model';
import { findAwaited } from './queries';
import { findCycleText, listCounted } from './reader';
import { History } from './repository';
import { type Listed, type Status, Surfaces } from './surfaces';
import { describeText, findTopic, isSameText, KINDS, parseText, type Text, type Topic, TOPICS } from './texts';
import { expectThat, markExercised } from './violation';
import type { Folder, World } from './world';

/** Showing an entry takes several commands, so each check shows only this many. */
const MAX_SHOWN = 2;
const SHAREABLE_STATES: readonly State[] = ['local', 'edited', 'rejected'];

export const getState = ({ states }: Status, topic: Topic): State =>
  states.find(({ title }) => findTopic(title) === topic)?.share_state ?? 'shared';

const select = <T extends Pick<Listed, 'title'>>(entries: readonly T[], topic: Topic): T[] =>
  entries.filter(({ title }) => findTopic(title) === topic);

class AnswerCheck {
  private readonly model: Model;
  private readonly surfaces: Surfaces;

  constructor(
    world: World,
    private readonly folder: Folder,
    private readonly status: Status,
  ) {
    this.model = world.model;
    this.surfaces = new Surfaces(world, folder);
  }

  private expect(condition: boolean, kind: string, topic: Topic, seen: unknown): void {
    if (condition) return markExercised(kind);
    const lines = [
      `Entry: ${topic}, which is ${getState(this.status, topic)} according to ctx status`,
      `File:  ${describeText(this.model.getFile(this.folder.name, topic))}`,
      `Hub:   ${this.model.describe(topic)}`,
      `Seen:  ${typeof seen === 'string' ? seen : JSON.stringify(seen)}`,
    ];
    expectThat(false, kind, lines.join('\n'));
  }

  private needsNote(topic: Topic): boolean {
    const state = getState(this.status, topic);
    if (state === 'unmerged') return this.model.getFile(this.folder.name, topic) !== undefined;
    return state === 'behind' || state === 'diverged';
  }

  /** Returns the version that a note must name. A file that is behind the one that counts needs that, and not a draft. */
  private getNewer(topic: Topic): Version | undefined {
    const versions = this.model.getVersions(topic);
    const file = this.model.getFile(this.folder.name, topic);
    const own = versions.findLast((version) => isSameText(version, file));
    const final = this.model.getFinal(topic);
    // Only the hash of a retracted version is left, so ctx takes a reformatted copy for an edit.
    const isTakenForEdit = own?.isRetracted === true && getState(this.status, topic) === 'diverged';
    return own !== undefined && final !== undefined && own.sequence < final.sequence && !isTakenForEdit
      ? final
      : this.model.getVisible(topic);
  }

  checkStatus(): void {
    const history = new History(this.folder);
    for (const topic of this.model.projects.keys()) {
      const state = getState(this.status, topic);
      const expected = listExpectedStates(this.model, this.folder.name, history, topic);
      const isRejected = state === 'rejected' && this.status.rejected.length > 0;
      this.expect(
        expected.includes(state) || isRejected,
        `1: status says ${state} instead of ${expected.join(' or ')}`,
        topic,
        state,
      );
    }
  }

  /** Checks one entry in JSON output. */
  private checkListed(surface: string, topic: Topic, entry: Listed): void {
    const newest = this.getNewer(topic);
    const text = parseText(entry.content);
    // The packet leaves out search questions.
    const hasText = (other: Text | undefined): boolean =>
      isSameText(text, other && surface === 'the packet' ? { ...other, hasQuestion: false } : other);
    const isFromFile = entry.sequence === undefined;
    if (isFromFile)
      this.expect(
        hasText(this.model.getFile(this.folder.name, topic)),
        `1: ${surface} differs from the file`,
        topic,
        entry,
      );
    else {
      const visible = this.model.getVisible(topic);
      const isVisible = entry.sequence === visible?.sequence && hasText(visible);
      this.expect(isVisible, `2: ${surface} gives old or retracted text`, topic, entry);
    }
    if (entry.standing !== undefined && entry.newer_version === undefined)
      this.expect(
        (entry.standing === 'past') === text?.isRetired,
        `2: ${surface} gives the wrong standing`,
        topic,
        entry,
      );
    // The feed and a rule's shared copy describe the hub's version, so they needn't have a state.
    const hasState = isFromFile || (surface !== 'feed' && KINDS[topic] !== 'rule') || entry.share_state !== undefined;
    if (hasState)
      this.expect(
        (entry.share_state ?? 'shared') === getState(this.status, topic),
        `1: ${surface} and status disagree`,
        topic,
        entry,
      );
    if (!isFromFile) return;
    const { sequence, content = '' } = entry.newer_version ?? {};
    if (this.needsNote(topic))
      this.expect(
        sequence === newest?.sequence && isSameText(parseText(content), newest),
        `2: ${surface} gives outdated text without a note`,
        topic,
        entry,
      );
    else this.expect(sequence === undefined, `1: ${surface} names a newer version wrongly`, topic, entry);
  }

  /** @param isComplete whether the surface must have every current entry, once */
  private checkEntries(surface: string, entries: readonly Listed[], isComplete: boolean): void {
    for (const topic of this.model.projects.keys()) {
      const matches = select(entries, topic);
      for (const entry of matches) this.checkListed(surface, topic, entry);
      this.expect(matches.length < 2, `1: ${surface} has an entry twice`, topic, matches);
      if (isComplete && this.isReadable(topic))
        this.expect(
          matches.length > 0,
          `1: ${surface} omits an entry`,
          topic,
          entries.map(({ title }) => title),
        );
    }
  }

  private isReadable(topic: Topic): boolean {
    const newest = this.model.getNewest(topic);
    const isCurrentOnHub = newest !== undefined && !newest.isRetired && !newest.isRetracted;
    return isCurrentOnHub || (KINDS[topic] !== 'rule' && this.model.getFile(this.folder.name, topic) !== undefined);
  }

  /** Checks text for people or agents: if it has a file's outdated wording, it must say who has a newer version. */
  private checkProse(surface: string, prose: string): void {
    for (const topic of this.model.projects.keys()) {
      const file = this.model.getFile(this.folder.name, topic);
      const has = (word: string | undefined): boolean => new RegExp(`Says ${word},`).test(prose);
      const newest = this.getNewer(topic);
      if (this.needsNote(topic) && has(file?.word) && KINDS[topic] !== 'rule')
        this.expect(
          new RegExp(`\\b${newest?.wish.user}@\\S+ (?:shared a (?:newer version|draft)|retired this)`).test(prose),
          `2: ${surface} gives outdated text without a note`,
          topic,
          prose,
        );
      for (const { word } of this.model.getVersions(topic).filter((version) => version.word !== file?.word))
        this.expect(
          !has(word) ||
            word === this.model.getVisible(topic)?.word ||
            [...listCounted(this.model, topic), findCycleText(this.model, topic)].some((text) => text?.word === word),
          `2: ${surface} gives old or retracted text`,
          topic,
          prose,
        );
    }
  }

  async checkLists(): Promise<void> {
    const { surfaces } = this;
    this.checkEntries('list', await surfaces.list(), true);
    this.checkEntries('search', await surfaces.search('topic'), true);
    this.checkEntries('the packet', await surfaces.packet(), false);
    this.checkProse('the packet', await surfaces.print('agent', '--for', 'topic'));
    this.checkProse(
      'MCP search',
      await surfaces.callTool('search_team_knowledge', { query: 'says really', limit: 20 }),
    );
    const feed = await surfaces.feed();
    this.checkEntries('feed', feed.entries, false);
    for (const topic of TOPICS.filter((name) => this.model.isOwn(this.folder.name, name) && this.model.isFlagged(name)))
      for (const flags of [feed.flags, this.status.flags])
        this.expect(select(flags, topic).length === 1, "1: an entry's owner doesn't see its flag", topic, flags);
  }

  async checkShown(): Promise<void> {
    const { surfaces, model } = this;
    const readable = [...model.projects.keys()].filter((topic) => this.isReadable(topic));
    const getReference = (topic: Topic): string =>
      String(
        model.getFile(this.folder.name, topic) === undefined ? model.getNewest(topic)?.sequence : model.ids.get(topic),
      );
    const ids = readable.map(getReference);
    if (ids.length > 0) this.checkProse('MCP', await surfaces.callTool('get_team_entries', { ids }));
    const rank = (topic: Topic): number =>
      (getState(this.status, topic) === 'shared' ? 0 : 1_000) + (model.getNewest(topic)?.sequence ?? 0);
    for (const topic of readable.toSorted((a, b) => rank(b) - rank(a)).slice(0, MAX_SHOWN)) {
      const id = getReference(topic);
      const newest = this.getNewer(topic);
      if (KINDS[topic] !== 'rule') this.checkListed('show', topic, await surfaces.show(id));
      if (!this.needsNote(topic) || newest === undefined || newest.word === '') continue;
      if (KINDS[topic] !== 'rule') this.checkProse('show', await surfaces.print('show', id));
      const shown = await surfaces.print('show', String(newest.sequence));
      this.expect(
        shown.includes(`Says ${newest.word},`),
        "2: show doesn't print the version with that number",
        topic,
        shown,
      );
      const hits = await surfaces.search(newest.word);
      this.expect(select(hits, topic).length > 0, "2: search doesn't match the newer version", topic, hits);
    }
  }

  async checkEditor(): Promise<void> {
    const { lenses, offered } = await readEditor(this.folder);
    for (const topic of this.model.projects.keys()) {
      const state = getState(this.status, topic);
      const lens = lenses.get(topic);
      if (lens !== undefined) {
        this.expect(lens.state === state, '1: the editor and status disagree', topic, lens);
        this.expect(
          /^Share\b/.test(lens.title) === SHAREABLE_STATES.includes(state),
          `1: the lens offers the wrong action for ${state}`,
          topic,
          lens,
        );
      }
      // The checklist also offers to remove a deleted rule for its followers.
      const mayBeOffered = SHAREABLE_STATES.includes(state) || (state === 'deleted' && KINDS[topic] === 'rule');
      this.expect(
        offered.has(topic)
          ? mayBeOffered
          : state !== 'edited' || offered.has(findAwaited(this.model, this.folder.name, topic)),
        `1: the editor's checklist is wrong for ${state}`,
        topic,
        [...offered],
      );
    }
  }
}

export async function checkAnswers(world: World, folder: Folder, status: Status): Promise<void> {
  const check = new AnswerCheck(world, folder, status);
  check.checkStatus();
  await check.checkLists();
  await check.checkShown();
  await check.checkEditor();
}
