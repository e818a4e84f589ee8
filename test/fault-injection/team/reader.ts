/**
 * The fifth and sixth invariants, as a reader in another repository sees them: unmerged work never changes what is
 * current, and a chain of replacements has at most one current entry.
 */

import type { Model, Version } from './model';
import { findSuccessor, listPredecessors } from './queries';
import { type Listed, Surfaces } from './surfaces';
import { describeText, findTopic, isAccepted, isSameText, KINDS, parseText, type Text, type Topic } from './texts';
import { expectThat } from './violation';
import type { World } from './world';

interface ReadEntry extends Pick<Listed, 'stage' | 'successor' | 'conflicts_with'> {
  /** The text that counts. */
  readonly text: Text | undefined;
}

type View = ReadonlyMap<Topic | undefined, ReadEntry>;

const listVisible = (model: Model, topic: Topic): Version[] =>
  model.getVersions(topic).filter(({ isRetracted }) => !isRetracted);

const listFinal = (model: Model, topic: Topic): Version[] =>
  listVisible(model, topic).filter(({ isDraft }) => !isDraft);

/** Whether an entry has only been a draft or a proposal, which may since have been turned down or replaced. */
function isUndecided(model: Model, topic: Topic): boolean {
  const finals = listFinal(model, topic);
  // Drafts after the last version that counts change nothing.
  const versions = listVisible(model, topic).filter(({ sequence }) => sequence <= (finals.at(-1)?.sequence ?? 0));
  const wasProposal = versions.findLast(({ isRetired }) => !isRetired)?.isProposed === true;
  return finals.length === 0 || (!finals.some(isAccepted) && (wasProposal || finals.every((text) => text.isProposed)));
}

/**
 * Lists the versions whose text may be the one that counts. A retirement counts only together with its successor, and
 * the model leaves open whether a successor has counted if it was obsolete from the start, or is a proposal again.
 */
export function listCounted(model: Model, topic: Topic): Version[] {
  const counted: Version[] = [];
  for (const version of listFinal(model, topic).toReversed()) {
    const successor = findSuccessor(model, version);
    if (successor === undefined || model.getVisible(successor) === undefined) return [...counted, version];
    if (isUndecided(model, successor)) continue;
    counted.push(version);
    if (listFinal(model, successor).some(isAccepted) && model.getFinal(successor)?.isProposed === false) return counted;
  }
  return [...counted, ...listFinal(model, topic).slice(-1)];
}

/** If an entry's successors lead back to it, it may win, and readers then get its last accepted text. */
export function findCycleText(model: Model, topic: Topic): Version | undefined {
  const listSuccessors = (other: Topic): Topic[] => [
    ...listCounted(model, other).flatMap((version) => findSuccessor(model, version) ?? []),
    ...[...model.replaced].flatMap(([replacement, oldTopic]) => (oldTopic === other ? replacement : [])),
  ];
  const reached = new Set(listSuccessors(topic));
  // The set grows during this loop.
  for (const other of reached) for (const successor of listSuccessors(other)) reached.add(successor);
  return reached.has(topic) ? listFinal(model, topic).findLast(isAccepted) : undefined;
}

const describeCurrent = (view: View): string =>
  [...view]
    .flatMap(([topic, { stage, text }]) => (stage === 'current' ? `${topic} ${describeText(text)}` : []))
    .sort()
    .join('; ');

function checkStage(model: Model, view: View, topic: Topic): void {
  const { stage, text } = view.get(topic) ?? {};
  const expect = (condition: boolean, kind: string): void =>
    expectThat(condition, kind, `The reader gets ${topic} ${describeText(text)} as ${stage}\n${model.describe(topic)}`);
  const visible = model.getVisible(topic);
  const counted = listCounted(model, topic);
  expect((stage === undefined) === (visible === undefined), '5: the reader has the wrong entries');
  if (visible === undefined) return;
  const replacements = [...model.replaced].flatMap(([other, oldTopic]) => (oldTopic === topic ? other : []));
  const isChallenged = replacements.some((other) => !isUndecided(model, other));
  if (counted.length === 0) {
    expect(isSameText(text, visible), "5: the reader doesn't get a draft's newest text");
    const isEnded = isChallenged || visible.isRetired || findSuccessor(model, visible) !== undefined;
    expect(stage === 'draft' || (stage === 'obsolete' && isEnded), '5: a draft has another stage');
    return;
  }
  // The winner of a cycle gets back the last accepted text that counted. If it has none, it keeps its retired text.
  const successor = counted[0] && findSuccessor(model, counted[0]);
  const hasWon = findTopic(view.get(successor)?.successor?.title ?? '') === topic;
  const winningText = listFinal(model, topic).findLast(isAccepted) ?? counted[0];
  if (hasWon && stage === 'current' && isSameText(text, winningText)) return;
  const version = counted.find((candidate) => isSameText(text, candidate));
  expect(version !== undefined, "5: the reader gets text that doesn't count");
  if (version === undefined || (stage === 'obsolete' && isChallenged)) return;
  const awaited = findSuccessor(model, version);
  // The entry has no earlier text, and its successor doesn't count.
  if (stage === 'current' && awaited !== undefined && !listFinal(model, awaited).some(isAccepted)) return;
  const activeStage = version.isProposed ? 'proposed' : 'current';
  const expected = version.isRetired ? 'obsolete' : activeStage;
  expect(stage === expected, `5: the reader gets an entry as ${stage} instead of ${expected}`);
}

function checkChain(model: Model, view: View, topic: Topic): void {
  if (view.get(topic)?.stage !== 'current') return;
  for (const oldTopic of listPredecessors(model, topic)) {
    const { stage, conflicts_with: rival } = view.get(oldTopic) ?? {};
    // Sharing an old file can restore an entry without retiring its successor. Readers must then be told.
    const wasRestored = listFinal(model, oldTopic).some(({ isRetired }) => isRetired);
    expectThat(
      stage !== 'current' || (wasRestored && rival !== undefined),
      '6: a chain has two current entries',
      `${model.describe(oldTopic)}\n${model.describe(topic)}`,
    );
    if (isUndecided(model, oldTopic)) return;
  }
}

export class Reader {
  private view: View = new Map();
  private visible: ReadonlySet<Version> = new Set();

  constructor(private readonly world: World) {}

  getStage(topic: Topic): string | undefined {
    return this.view.get(topic)?.stage;
  }

  /** Reads and checks the team's decisions, if a version has arrived or was retracted. */
  async check(): Promise<void> {
    const { model } = this.world;
    const topics = [...model.projects.keys()].filter((topic) => KINDS[topic] === 'decision');
    const visible = new Set(topics.flatMap((topic) => listVisible(model, topic)));
    const before = this.view;
    const changes = [...visible, ...this.visible].filter(
      (version) => visible.has(version) !== this.visible.has(version),
    );
    if (changes.length === 0) return;
    this.visible = visible;
    const surfaces = new Surfaces(this.world, this.world.getReaderFolder());
    await surfaces.print('sync');
    this.view = new Map(
      (await surfaces.list('decision')).map((entry) => [
        findTopic(entry.title),
        { ...entry, text: parseText((entry.counted ?? entry).content) },
      ]),
    );
    // A retirement is on hold while its successor is known to be a draft: from that draft's arrival until its retraction.
    const isAwaited = ({ topic, isRetracted }: Version): boolean =>
      (!before.has(topic) || isRetracted) &&
      topics.some((old) => listFinal(model, old).some((v) => findSuccessor(model, v) === topic));
    if (changes.every((version) => version.isDraft && !isAwaited(version)))
      expectThat(
        describeCurrent(this.view) === describeCurrent(before),
        '5: a draft changed what is current',
        `Before: ${describeCurrent(before)}\nAfter:  ${describeCurrent(this.view)}`,
      );
    for (const topic of topics) {
      checkStage(model, this.view, topic);
      checkChain(model, this.view, topic);
    }
  }
}
