/** Decides whether an item must wait for an operator, because it has withheld text or may have a secret. */

import { sha256, sha256Hex } from '../../../core/machine/files/sha256';
import { encodeJsonString, hashContent } from '../../../core/protocol/log-line';
import { describeFindings } from '../../withholding/describe-findings';
import { findHolds } from '../../withholding/find-holds';
import type { WithheldText } from '../../withholding/withheld-text';
import { type HeldEntry, WITHHELD } from '../messages';
import type { Chain, LoggedVersion, ProjectChains, TipItem } from './tip';

export interface HoldInput {
  readonly chains: ProjectChains;
  readonly withheld: WithheldText;
  readonly readText: (file: string) => string | undefined;
  /** Lists the contents that earlier versions of ctx would publish for an item. */
  readonly listLegacyContents: (item: TipItem) => readonly string[];
}

const isReadableCopy = (version: LoggedVersion, { content, formerContents = [] }: TipItem): boolean =>
  !version.isWithheld && [content, ...formerContents].includes(version.content);

/** Creates a function that lists the withheld versions which an item continues, or repeats as a whole. */
function createVersionFinder({ chains, listLegacyContents }: HoldInput) {
  const withheld = chains.versions.filter(({ isWithheld }) => isWithheld);
  const byHash = new Map(withheld.map((version) => [version.content_sha256, version]));
  const findText = (content: string): LoggedVersion | undefined =>
    byHash.get(hashContent(sha256, encodeJsonString(content)));

  const findRepeated = (item: TipItem, { versions = [] }: Partial<Chain> = {}): LoggedVersion | undefined => {
    const counted = versions.filter(({ meta, isWithheld }) => meta?.draft === undefined && !isWithheld);
    // A text that has counted since, or that was never taken from readers, needs no second release.
    const hasCounted = (text: string): boolean => counted.some(({ content }) => content === text);
    if (withheld.length === 0 || counted.some((version) => isReadableCopy(version, item))) return undefined;
    const [sameText] = [item.content, ...(item.formerContents ?? [])].flatMap((text) => findText(text) ?? []);
    if (sameText !== undefined || item.record === undefined) return sameText;
    // Neither a hash nor the lines show that a retracted edit was corrected, because it may have added only a short line.
    const newest = versions.at(-1);
    if (newest?.isWithheld === true) return newest;
    return listLegacyContents(item).flatMap((text) => (hasCounted(text) ? [] : (findText(text) ?? [])))[0];
  };

  return (item: TipItem, chain: Chain | undefined): readonly LoggedVersion[] => {
    const counting = [chain, ...(item.formerIds ?? []).map((formerId) => chains.find(formerId))].find(
      (candidate) => candidate?.counting !== undefined,
    )?.counting;
    return [counting, findRepeated(item, chain)].flatMap((version) => (version?.isWithheld === true ? version : []));
  };
}

export function createHoldFinder(input: HoldInput): (item: TipItem, chain: Chain | undefined) => HeldEntry | undefined {
  const listWithheldVersions = createVersionFinder(input);
  return (item, chain) => {
    const { kind, id, file, content, withheldParts = [] } = item;
    const versions = listWithheldVersions(item, chain);
    const withheldIds = versions.map((version) => version.id);
    const isHidden = versions.every(({ hiddenContent }) => Boolean(hiddenContent));
    // If readers have this text already, its author has allowed its secrets.
    const isShared = chain?.versions.some((version) => isReadableCopy(version, item)) === true;
    const findings = findHolds(
      { kind: kind === 'rule' ? 'rule' : 'entry', text: content, readFile: () => input.readText(file) },
      input.withheld,
    ).filter(({ cause }) => (cause === 'secret' ? !isShared : kind !== 'adoption'));
    const notes = [
      ...(withheldIds.length > 0 ? [isHidden ? 'It is hidden.' : 'It was retracted or redacted.'] : []),
      ...(withheldParts.length > 0 ? ['An entry that was retracted, redacted or hidden may be a part of it.'] : []),
    ];
    if (item.isFormerChapter === true) notes.push("It belongs to a deleted record that readers didn't get.");
    if (notes.length + findings.length === 0) return undefined;
    return {
      id,
      file,
      key: sha256Hex([...withheldIds, ...withheldParts, content].join('\n')).slice(0, 32),
      reason: notes.length > 0 || findings.some(({ cause }) => cause !== 'secret') ? WITHHELD : 'secret',
      message: [...notes, describeFindings(findings)].join(' ').trim(),
    };
  };
}
