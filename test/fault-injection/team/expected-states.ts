/** The states that ctx may report for an entry, worked out from the model and from Git instead of by the product. */

import { isMerged, listOpenDrafts } from './drafts';
import { FOLDER_NAMES, type FolderName, FOLDERS, type Model, type Version } from './model';
import type { History } from './repository';
import { isExactCopy, isRemoval, isSameText, isSuperseded, type Text, type Topic } from './texts';

/** A state of `shared` also stands for an entry that `ctx status` has no reason to list. */
export type State =
  | 'local'
  | 'pending'
  | 'rejected'
  | 'shared'
  | 'edited'
  | 'behind'
  | 'diverged'
  | 'deleted'
  | 'unmerged'
  | 'retracted';

/** Whether the text has the version's wording or a later one, and isn't current if the version is retired. */
const includes = (model: Model, text: Text, version: Version): boolean =>
  model.isBasedOn(text.word, version.word) && (text.isRetired || !version.isRetired);

/** Whether this folder shared the version, and the user has since thrown it away. */
function isAbandoned(model: Model, folder: FolderName, history: History, version: Version): boolean {
  return (
    version.wish.folder === folder &&
    !version.hasNoFile &&
    !listTexts(model, folder, history, version.topic).some((text) => includes(model, text, version))
  );
}

/** Lists an entry's texts in all commits and checkouts of the folder's repository. */
function listTexts(model: Model, folder: FolderName, history: History, topic: Topic): Text[] {
  const { user, project } = FOLDERS[folder];
  const checkouts = FOLDER_NAMES.filter((name) => FOLDERS[name].user === user && FOLDERS[name].project === project);
  return [...checkouts.flatMap((name) => model.getFile(name, topic) ?? []), ...history.list(topic, '--all')];
}

function listWithoutFile(model: Model, folder: FolderName, history: History, newest: Version): readonly State[] {
  const wasCommitted = history.list(newest.topic, 'HEAD').length > 0;
  // If the entry is deleted instead, a draft of its retirement is never merged, and readers keep it as current.
  const isStillCurrent = newest.isDraft && !isRemoval(newest) && model.getFinal(newest.topic)?.isRetired === false;
  if (newest.isRetired) return isStillCurrent && wasCommitted ? ['shared', 'deleted'] : ['shared'];
  // A shallow clone never reports an entry as unmerged.
  if (!model.isShallow(folder) && isAbandoned(model, folder, history, newest)) return ['unmerged', 'deleted'];
  if (wasCommitted) return ['deleted'];
  // Git can't tell an entry that was deleted before its first commit from one that is on another branch.
  return model.getVersions(newest.topic).some(({ wish }) => wish.folder === folder)
    ? ['shared', 'deleted']
    : ['shared'];
}

/** Whether the file has a draft that was shared after the one that the newest version has made count. */
function isStackedDraft(model: Model, file: Text, newest: Version): boolean {
  const drafts = newest.isDraft ? [] : listOpenDrafts(model.getVersions(file.topic).slice(0, -1));
  const index = drafts.findLastIndex((draft) => isSameText(draft, newest));
  return index >= 0 && drafts.slice(index + 1).some((draft) => !draft.isRetracted && isSameText(draft, file));
}

function listWithFile(
  model: Model,
  folder: FolderName,
  history: History,
  file: Text,
  newest: Version,
): readonly State[] {
  if (isSameText(file, newest)) return ['shared'];
  if (isStackedDraft(model, file, newest) && history.has(newest, 'HEAD')) return ['shared'];
  const isOwn = newest.wish.folder === folder;
  const isOlder = model.getVersions(file.topic).some((version) => isSameText(file, version));
  const staleState = isOlder ? 'behind' : 'diverged';
  // Retracted text can never be shared again, so it isn't an edit.
  const erased = model.getVersions(file.topic).filter((version) => version.isRetracted && isSameText(file, version));
  if (erased.length > 0) {
    if (!history.has(newest, 'HEAD')) return ['behind', 'diverged', 'unmerged'];
    return erased.some((version) => isExactCopy(file, version))
      ? ['retracted', 'behind']
      : ['edited', 'retracted', 'behind'];
  }
  if (newest.word === '' && model.wasKept(file)) return ['edited', staleState];
  // A commit with this text may predate the edit that the newest version undid.
  const isRevert = model.getVersions(file.topic).some((version) => version !== newest && isSameText(version, newest));
  // With the same wording, only the status differs, and the model doesn't know which status came first.
  const isRestored = file.word === newest.word && (!newest.isRetired || file.isRetired || isSuperseded(newest));
  if (includes(model, file, newest) && file.word !== newest.word)
    // A removal, or a teammate's version that was never committed here, leaves no evidence that the text is based on it.
    return !isRevert && !isRemoval(newest) && (isOwn || history.has(newest, 'HEAD'))
      ? ['edited']
      : ['edited', staleState];
  if (isAbandoned(model, folder, history, newest)) {
    if (!isOlder || isRestored || model.isShallow(folder)) return ['unmerged', 'edited', staleState];
    // For all that Git shows, text that was never shared may be a later edit of the newest version.
    const isCertain = listTexts(model, folder, history, file.topic).every((text) =>
      model.getVersions(file.topic).some((version) => isSameText(text, version)),
    );
    // The deletion may be waiting on another branch.
    return isCertain && !(isRemoval(newest) && history.hasDeletion(file.topic)) ? ['unmerged'] : ['unmerged', 'behind'];
  }
  // A confirmation or a question that the user threw away had left the wording as it was.
  if (isRestored && isOwn && !listTexts(model, folder, history, file.topic).some((text) => isSameText(text, newest)))
    return ['unmerged', 'edited', staleState];
  // The branch has had the retirement, and has since reworded and restored the entry.
  if (isSuperseded(newest) && model.isBasedOn(file.word, newest.word) && history.has(newest, 'HEAD'))
    return ['edited', staleState];
  // Users may go back on their own edits.
  return isRestored || (isOwn && !isOlder) ? ['edited', staleState] : [staleState];
}

/**
 * An edit only has to be based on the last version that counts, unless the draft was merged. If there is no such
 * version, only the default branch may ignore the draft.
 */
function listOverDraft(
  model: Model,
  folder: FolderName,
  history: History,
  file: Text,
  draft: Version,
): readonly State[] {
  const states = listWithFile(model, folder, history, file, draft);
  const final = model.getVersions(file.topic).findLast(({ isDraft }) => !isDraft);
  const match = model.getVersions(file.topic).findLast((version) => isSameText(file, version));
  // Going back to a text from before that version is an edit too, and later drafts have no say in it.
  if (match !== undefined && final?.isRetracted === false && match.sequence < final.sequence)
    return [...new Set([...states, ...listWithFile(model, folder, history, file, final)])];
  if (!states.includes('diverged') || (final === undefined && !history.isOnDefaultBranch())) return states;
  if (match !== undefined) return states;
  if (isMerged(draft, history.readMerged(file.topic)) || history.has(draft, 'origin/main', '^HEAD')) return states;
  // Without the erased text, ctx may be unable to tell what the file is based on.
  if (final?.isRetracted === true) return [...states, 'edited'];
  const finalStates = final === undefined ? (['edited'] as const) : listWithFile(model, folder, history, file, final);
  return [...new Set([...states.filter((state) => state !== 'diverged'), ...finalStates])];
}

/**
 * Whether the file is an edit on a branch that has committed retracted text since it last had the newest version.
 * Such an edit may repeat what was erased.
 */
function isEditOfRetracted(model: Model, history: History, file: Text, newest: Version): boolean {
  const versions = model.getVersions(file.topic);
  if (versions.some((version) => isSameText(file, version))) return false;
  const texts = history.list(file.topic, 'HEAD');
  const newestIndex = texts.findIndex((text) => isSameText(text, newest));
  const laterTexts = newestIndex === -1 ? [] : texts.slice(0, newestIndex);
  return laterTexts.some((text) => versions.some((version) => version.isRetracted && isSameText(text, version)));
}

/** Lists the states that are right after a sync. There are several if the evidence in the folder allows several. */
export function listExpectedStates(model: Model, folder: FolderName, history: History, topic: Topic): readonly State[] {
  const file = model.getFile(folder, topic);
  const newest = model.getNewest(topic);
  if (!model.isOwn(folder, topic)) return ['shared'];
  if (newest === undefined) return [file === undefined ? 'shared' : 'local'];
  const compare = (version: Version): readonly State[] =>
    file === undefined
      ? listWithoutFile(model, folder, history, version)
      : (version.isDraft ? listOverDraft : listWithFile)(model, folder, history, file, version);
  if (!newest.isRetracted) {
    // ctx knows retracted text only by its hash, which a reformatted commit doesn't have.
    const mayBeWithheld = file !== undefined && isEditOfRetracted(model, history, file, newest);
    return mayBeWithheld ? ['retracted', ...compare(newest)] : compare(newest);
  }
  // A folder that never received the retracted version compares its file with the one that readers get.
  const visible = newest.wish.folder === folder ? undefined : model.getVisible(topic);
  return ['retracted', ...(file === undefined ? (['shared'] as const) : []), ...(visible ? compare(visible) : [])];
}
