/**
 * Promotes merged drafts to current versions, by sharing their text again without the draft mark. It never sends any
 * other text.
 */

import type { PublishedEntry } from '../../model/entry/entry';
import { isRuleEntryId } from '../../model/entry/rule-id';
import type { Salts } from '../../model/entry/salts';
import { MERGE_TOOL } from '../../model/entry/stage';
import { findSecret } from '../../model/protocol/secret-scanner';
import { getTextForms } from '../../stored-forms/shares/legacy-text';
import { VIA_NO_FILE } from '../history/provenance';
import { buildVersion, isWithheldText, type VersionedText } from '../outbox/build-version';
import type { VersionIndex } from '../outbox/entry-versions';
import { type DraftEntry, listDrafts, MergedTexts } from '../share-states/drafts';
import type { Plan, Step } from './change';
import type { LoadedProject } from './loaded-project';

/**
 * Builds a new version that repeats a draft's text without being a draft, which puts that text into effect. If the text
 * looks like a secret, its author has already allowed it.
 */
export const buildVersionInEffect = (text: VersionedText, salts: Salts): PublishedEntry => ({
  ...buildVersion(text, salts, new Date(), { restates: true }),
  ...(findSecret(text.content) !== undefined && { allow_secret: true }),
});

function toPromotion(
  { type, title, versions, merged }: DraftEntry,
  index: VersionIndex,
  salts: Salts,
): Step | undefined {
  const id = versions.at(-1)?.id;
  if (merged === undefined || id === undefined) return undefined;
  const text = { id, type, content: merged.content, versions };
  if (isWithheldText(text, index, salts)) return undefined;
  const version = {
    ...buildVersionInEffect(text, salts),
    meta: { tool: MERGE_TOOL, via: merged.meta?.via ?? VIA_NO_FILE },
  };
  return { id, type, title, version, base: { id, isRetracted: false }, takesEffectNow: true };
}

/**
 * @param isMerged whether the files themselves are the default branch's, as in the CI job that shares what is merged
 */
export async function planPromotions(loaded: LoadedProject, { isMerged = false } = {}): Promise<Plan> {
  // The hub publishes what is merged itself.
  if (await loaded.isMirrored()) return { steps: [] };
  const folder = loaded.getFolder();
  const index = await loaded.readVersions();
  const openFiles = async (): Promise<MergedTexts> => {
    const entries = await loaded.readEntries();
    // While a file has a conflict, it is unclear what it has and lacks.
    const texts = entries.some(({ blocker }) => blocker)
      ? undefined
      : new Map(entries.map(({ id, entry }) => [id, getTextForms(entry)]));
    return new MergedTexts(folder, loaded.project, 'HEAD', () => Promise.resolve(texts));
  };
  const drafts = await listDrafts(folder, loaded.project, isMerged ? openFiles : undefined);
  // `planMergedRules` publishes the rules from the files, with the commit that they are from.
  const promotable = isMerged ? drafts.filter(({ id }) => !isRuleEntryId(id)) : drafts;
  const salts = await loaded.readSalts();
  const steps = promotable.map((draft) => toPromotion(draft, index, salts)).filter((step) => step !== undefined);
  if (steps.length === 0) return { steps };

  // An entry's text stays the same when its file becomes private.
  const { findPrivateFile } = await import('../../documents/records/private-files');
  const privateEntries = (await loaded.readEntries()).filter(({ source }) => findPrivateFile(source) !== undefined);
  const privateChains = new Set(privateEntries.map(({ id }) => index.get(id)));
  return { steps: steps.filter(({ id }) => !privateChains.has(index.get(id))) };
}
