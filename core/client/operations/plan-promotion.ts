/** Makes merged drafts count, by sharing their text again without the branch. It never sends any other text. */
import { findSecret } from '../../protocol/secret-scanner';
import { type DraftEntry, listDrafts, MergedTexts } from '../changes/drafts';
import { MERGE_TOOL, VIA_NO_FILE } from '../history/provenance';
import { buildVersion, isWithheldText } from '../outbox/build-version';
import type { VersionIndex } from '../outbox/entry-versions';
import { getTextForms } from '../project/legacy-text';
import type { Plan, Step } from './change';
import type { LoadedProject } from './loaded-project';

function toPromotion({ type, title, versions, newest, merged }: DraftEntry, index: VersionIndex): Step | [] {
  if (merged === undefined) return [];
  const text = { id: newest.id, type, content: merged.content, versions };
  // Only its author may approve sharing a secret.
  const isApproved = versions.some(({ id, entry }) => id === merged.id && entry?.allow_secret === true);
  if (isWithheldText(text, index) || (!isApproved && findSecret(merged.content) !== undefined)) return [];
  const version = {
    ...buildVersion(text, new Date(), { restates: true }),
    meta: { tool: MERGE_TOOL, via: merged.meta?.via ?? VIA_NO_FILE },
    ...(isApproved && { allow_secret: true as const }),
  };
  return { id: newest.id, type, title, version, base: { id: newest.id, isRetracted: false }, countsNow: true };
}

/** @param isMerged whether the files themselves are the default branch's, as in the job */
export async function planPromotions(loaded: LoadedProject, isMerged = false): Promise<Plan> {
  const [folder, index] = [loaded.getFolder(), await loaded.readVersions()];
  const openFiles = async (): Promise<MergedTexts> => {
    const entries = await loaded.readEntries();
    // While a file has a conflict, it is unclear what it has and lacks.
    const texts = entries.some(({ blocker }) => blocker)
      ? undefined
      : new Map(entries.map(({ id, entry }) => [id, getTextForms(entry)]));
    return new MergedTexts(folder, loaded.project, 'HEAD', () => Promise.resolve(texts));
  };
  const drafts = await listDrafts(folder, loaded.project, index, isMerged ? openFiles : undefined);
  return { steps: drafts.flatMap((draft) => toPromotion(draft, index)) };
}
