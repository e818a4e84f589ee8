/** The command that imports existing ADRs and agent guidelines by running `ctx import`. */

import { getErrorMessage } from '../../../core/base/errors';
import { pluralize } from '../../../core/base/units';
import { suggestImports } from '../../../core/integrations/import/suggested-imports';
import { queueNotification } from '../../common/notification-queue';
import { pickMany } from '../../common/pick-many';
import { createAction, DISMISS_ACTION, showInfo, showSuccess } from '../../common/vscode-helpers';
import { showLocalEntry } from '../../feed/entries/entry-uri';
import { showIgnoredWarning } from '../../project/ignored-warning';
import { openEditorCheckout } from '../../project/open-checkout';
import type { Project } from '../../project/project';
import { createConnectActions } from '../../share/sharing';
import { type App, ensureContextFolder } from '../common/app';
import { showShareChecklist } from '../sharing/share-checklist';
import { createFolderItems, formatCounts, type ImportResult, listChangedEntries } from './import-items';

/** The import timeout, which is long enough to import thousands of decision records. */
const IMPORT_TIMEOUT_MS = 120_000;

/** Runs `ctx import`. Invalid files are reported in the result and don't prevent valid files from being imported. */
export const importWith = ({ hub }: App, { paths }: Project, ...args: readonly string[]): Promise<ImportResult> =>
  hub.runJsonCommand(paths.root, ['import', ...args], IMPORT_TIMEOUT_MS, true);

const checkMirrored = async (project: Project): Promise<boolean> =>
  project.connection !== undefined && (await openEditorCheckout(project.paths)).isMirrored();

/** The entries that an import would add or update, and that are worth offering. ADRs are read where they are. */
const findImportable = async (app: App, project: Project): Promise<ImportResult['entries']> =>
  suggestImports(listChangedEntries(await importWith(app, project, '--dry-run')), true);

async function showFirstImported(project: Project, result: ImportResult): Promise<void> {
  const [firstEntry] = listChangedEntries(result);
  if (firstEntry === undefined) return;
  const entry = (await project.openCatalog().listFiles()).find(({ id }) => id === firstEntry.id);
  if (entry !== undefined) await showLocalEntry(entry);
}

/** Shows a quick pick of everything that `ctx import` found, imports the selected items and offers to share them. */
export async function runImport(app: App, project: Project): Promise<void> {
  const { name } = project;
  const folderItems = createFolderItems(await importWith(app, project, '--dry-run'), await checkMirrored(project));
  if (folderItems.length === 0) return showInfo(`Nothing new to import in ${name}.`);
  const pickedItems = await pickMany(folderItems, {
    title: 'Import into .context',
    placeholder: "Your original files won't be changed",
  });
  if (pickedItems === undefined || pickedItems.length === 0) return;
  const args = pickedItems.length === folderItems.length ? ['--yes'] : pickedItems.flatMap(({ files }) => files);
  await ensureContextFolder(project);
  const result = await importWith(app, project, ...args);
  await showFirstImported(project, result);
  await offerImported(app, project, result);
}

/** Reports the entries that an import has added or updated, and offers to share them. */
export async function offerImported(app: App, project: Project, result: ImportResult): Promise<void> {
  const { name } = project;
  const ids = new Set(listChangedEntries(result).map(({ id }) => id));
  void showIgnoredWarning(project.paths, Object.values(project.paths.files));
  await project.refreshShares();

  const summary = `Imported ${formatCounts(listChangedEntries(result)) || 'nothing'} into ${name}`;
  const offerToShare = async (): Promise<void> => {
    if (project.connection === undefined) return;
    const title = `${summary}. Select the ones to share`;
    await showShareChecklist(app, [project], { title, includes: ({ id }) => ids.has(id), emptyMessage: summary });
  };

  showSuccess(summary);
  if (project.connection !== undefined) return offerToShare();
  const actions = createConnectActions(project).map(({ title, run }) => ({
    title,
    run: () => Promise.resolve(run()).then(offerToShare),
  }));
  void showInfo(`${summary}. Connect to a hub to share them.`, ...actions);
}

/** The storage key for the projects that have had the offer to import. Released versions already use this name. */
const OFFERED_PROJECTS_KEY = 'agentsAsked';
const MAX_REMEMBERED_OFFERS = 200;

/** Offers, once per project, to import its existing guidelines. */
export async function offerFirstImport(app: App, project: Project): Promise<void> {
  const { globalState } = app.context;
  const offeredIds = globalState.get<readonly string[]>(OFFERED_PROJECTS_KEY, []);
  if (offeredIds.includes(project.id)) return;
  await globalState.update(OFFERED_PROJECTS_KEY, [...offeredIds.slice(-MAX_REMEMBERED_OFFERS), project.id]);
  try {
    const count = (await findImportable(app, project)).length;
    if (count === 0) return;
    const countText = pluralize(count, 'guideline');
    const question = `${project.name} already has ${countText}. Import and share ${count === 1 ? 'it' : 'them'} too?`;
    const importAction = createAction('Import…', 'ctxHub.importEntries', project.id);
    await queueNotification(() => showInfo(question, importAction, { ...DISMISS_ACTION, title: 'Not Now' }));
  } catch (error) {
    app.log.error(`${project.name}: can't look for entries to import: ${getErrorMessage(error)}`);
  }
}
