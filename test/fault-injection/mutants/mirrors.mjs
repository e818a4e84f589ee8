// Mutants for mirrors. mutants.mjs explains their fields.
const tests = ['test/unit/hub/mirror/pass.test.ts'];

const IMAGES = ['test/integration/hub/mirrored-images.test.ts'];
const ENTRY_IMAGES = ['test/integration/hub/entry-images.test.ts'];
const GUIDE_SIMULATION = ['test/fault-injection/mirror/guides.test.ts'];
const TAKEOVER = ['test/fault-injection/mirror/takeover.test.ts'];

/** One for each guard of the gate that no mutant below removes, and for the limit of each exemption. */
const GATE_EDITS = {
  "a withheld entry's next version goes out": ['listEntryTies', 'entry.previous?.isWithheld === true', 'false'],
  'a whole text goes out again': ['listEntryTies', 'exemptions.hasPublishedText === true', 'true'],
  'a text goes out as it was read then': ['findRepeated', ', ...entry.formerTexts', ''],
  'a record goes out after a retracted draft': ['findRepeated', 'entry.record.newest?.isWithheld === true', 'false'],
  'a record goes out in a new layout': ['findRepeated', 'legacyVersion !== undefined', 'false'],
  "a deleted record's chapter goes out": ['listEntryTies', 'entry.isFormerChapter', 'false'],
  'a record goes out as a guide': ['listPageTies', 'page.mayBeRecord ||', ''],
  'a chapter without a record goes out': ['listPageTies', '|| mayBeOrphan', ''],
  "an unpublished record's chapter goes out": ['listPageTies', '!isPublished', 'false'],
  'a hidden guide can be released': ['listGuideTies', 'pathHold !== undefined', 'false'],
  'an uncleaned guide can be released': ['listGuideTies', 'withheld.erased.has(`page ${text}`)', 'false'],
  'a redacted guide needs no release': ['listRedactionTies', 'redactions.map(', '[].map('],
  'a redacted guide stays until the next pass': ['listGuideTies', 'guide.isPublished === true', 'false'],
  'a page goes out of a renamed excluded folder': ['listPageTies', 'page.mayBeExcluded === true', 'false'],
  'one release covers every text of a guide': ['listGuideTies', 'if (hasUnknownLines)', 'if (false)'],
  'a shadowed image goes out': ['listImageTies', 'image.isShadowed === true', 'false'],
  "a withheld page's image goes out": ['listImageTies', 'image.withheldPages === undefined', 'true'],
  'no text is scanned': ['askGate', 'candidate.source === undefined', 'true'],
  'every entry is a duplicate': ['askGate', 'exemptions.isDuplicate === true', "candidate.kind === 'job entry'"],
  'an adoption report may have a secret': ['omitExemptFindings', '!isLine(finding)', 'false'],
  'a shared text may have an erased line': ['omitExemptFindings', 'findings.filter(isLine)', '[]'],
  'the share job may send an erased line': ['omitExemptFindings', '!findings.some(isLine)', 'true'],
  "an entry's release covers a later erasure": ['decideEntry', '...withheldIds, ', ''],
  'a redacted guide keeps its lines': ['decideFile', 'mayKeepLines &&', ''],
  'a guide keeps a secret': ['decideFile', '&& isLine(finding)', ''],
  'a release of 0.9.0 outlasts a redaction': ['decideFile', 'redactions.length === 0', 'true'],
  'a ctx token can be released': ['decideFile', 'finding.isFinal === true ||', ''],
  'a merge forgets the shadowed images': ['mergeMirror', 'earlier.shadowedImages ?? []', '[]'],
  'a merge forgets the unpublished records': ['mergeMirror', 'earlier.unpublishedRecords ?? []', '[]'],
  'a merge leaves holds in the former folder': ['mergeWithheld', '...movedHolds, ', ''],
};

const PRIVATE_PAGES = ['test/unit/hub/mirror/private-pages.test.ts'];
const UNPUBLISHED_WORK = ['test/integration/cli/mirrors/unpublished-work.test.ts'];
const PRIVATE_FILES = ['test/integration/cli/sharing/private-files.test.ts'];

export const mirrorPassMutants = [
  {
    name: 'private pages: a mirror publishes a private entry file',
    tests: PRIVATE_PAGES,
    edits: [['readTipEntries', 'fileEntries.length > 0', 'false']],
  },
  {
    name: 'private pages: a bulk share takes private entries',
    tests: PRIVATE_FILES,
    edits: [['compareEntries', 'privateFile !== undefined', 'false']],
  },
  {
    name: 'private pages: the CI job retires a file with its private text',
    tests: PRIVATE_FILES,
    edits: [['MergePlanner.planRemoval', 'await this.isPrivateEdit(item, lastCommit)', 'false']],
  },
  {
    name: 'private pages: the CI job shares a private rule',
    tests: PRIVATE_FILES,
    edits: [['planMergedRules', 'privateFile !== undefined', 'false']],
  },
  {
    name: 'private pages: a mirror publishes a private ADR',
    tests: PRIVATE_PAGES,
    edits: [['planItems', 'isPrivateItem(item)', 'false']],
  },
  {
    name: 'private pages: a moved ADR is retired with its text',
    tests: PRIVATE_PAGES,
    edits: [['planRetirements', 'input.privateChains.has(chain)', 'false']],
  },
  {
    name: 'private pages: a published ADR stays readable',
    tests: UNPUBLISHED_WORK,
    edits: [['planClone', 'privateIds.length > 0', 'false']],
  },
  {
    name: 'private pages: a user shares a private ADR',
    tests: UNPUBLISHED_WORK,
    edits: [['toSendingStep', 'isPrivate(item)', 'false']],
  },
  {
    name: 'private pages: a draft ADR is current',
    tests: PRIVATE_PAGES,
    edits: [['proposeIfDraft', "facts.stage === 'current'", 'false']],
  },
  {
    name: 'new mirror: an unpushed entry is retired',
    tests,
    edits: [['planRetirements', 'input.unpushedChains.has(chain)', 'false']],
  },
  {
    name: 'new mirror: an unpushed entry stays current',
    tests: UNPUBLISHED_WORK,
    edits: [['dropDemoted', 'demotionIndex === -1', 'true']],
  },
  ...Object.entries(GATE_EDITS).map(([name, edit]) => ({
    name: `gate: ${name}`,
    tests: ['test/unit/hub/mirror/gate.test.ts'],
    edits: [edit],
  })),
  {
    name: 'takeover: a stalled runner publishes with its old epoch',
    tests: TAKEOVER,
    edits: [['isCurrentEpoch', 'record.id === epoch', 'epoch !== undefined']],
  },
  {
    name: "takeover: a runner's lost write arrives after its next one",
    tests: TAKEOVER,
    edits: [['PassScheduler.run', 'activity.hasLostWrite === true', 'false']],
  },
  {
    name: "takeover: an upgrade imports a former runner's settings",
    tests: ['test/unit/hub/mirror/sharing.test.ts'],
    edits: [['isCurrentMirror', 'engine.clients.findMirror(mirror.project)?.id === mirror.publisher', 'true']],
  },
  {
    name: 'upgrade: a crash makes a deleted file pass for an emptied list',
    tests: ['test/integration/modules/hub/share-lists.test.ts'],
    edits: [['shareLists', 'await state.save();', '']],
  },
  {
    name: 'archive: a restricted reader learns the names of all archived projects',
    tests: ['test/integration/cli/mirrors/archived-projects.test.ts'],
    edits: [['listReadableArchivedProjects', 'canReadProject(filter, project)', 'true']],
  },
  {
    name: "held files: a restricted reader gets the notes on entries that it can't read",
    tests: ['test/integration/cli/mirrors/held-files.test.ts'],
    edits: [['findReadableHeldFiles', 'canRead(filter, note)', 'true']],
  },
  {
    name: 'archive: hooks offer an archived entry',
    tests: ['test/integration/cli/mirrors/archived-projects.test.ts'],
    grep: 'ranks last',
    edits: [['isReliable', 'entry.archived !== true', 'true']],
  },
  {
    name: 'archive: archived entries crowd a current one out of the candidates',
    tests: ['test/unit/hub/web-data/entry-index.test.ts'],
    grep: 'archived projects',
    edits: [['addBestMatches', 'archivedProjects.has(origin)', 'false']],
  },
  {
    name: "images: a reader gets those of an ADR that they can't read",
    tests: ['test/integration/conformance/permissions/one-node.test.ts'],
    grep: 'show their images',
    edits: [['ReadableImages.list', 'return mayRead ?', 'return true ?']],
  },
  {
    name: "entry images: a reader gets those of a type that they can't read",
    tests: ENTRY_IMAGES,
    edits: [['ReadableImages.list', "this.source.findType(page) ?? 'decision'", "'decision'"]],
  },
  {
    name: 'entry images: an upgrade publishes them unasked',
    tests: ['test/compat/mirrored-guides.test.ts'],
    grep: 'images of entries',
    edits: [['listPublishedPages', 'hasLimitedImages(facts.request.settings)', 'false']],
  },
  {
    name: 'images: renaming a hidden page publishes its image on another',
    tests: IMAGES,
    edits: [['listWithheldPages', 'newPaths.set(path, newPath)', 'void newPath']],
  },
  {
    name: "mirror simulation: a restore doesn't repeat the audit log's marks of guides",
    tests: GUIDE_SIMULATION,
    edits: [['replayGuideMarks', '!isOutdatedUnhide', 'false']],
  },
  {
    name: "mirror simulation: a deleted record's chapter is published as a record",
    tests: GUIDE_SIMULATION,
    edits: [['toMirroredEntry', 'item.isFormerChapter === true', 'false']],
  },
  {
    name: "mirror simulation: a withheld page's image goes out",
    tests: GUIDE_SIMULATION,
    edits: [['planImages', 'withheldPages: withheld', 'withheldPages: new Map()']],
  },
  {
    name: "images: a hidden page's image stays on other pages until the next pass",
    tests: IMAGES,
    edits: [['PublishedImages.list', 'withheldPages: withheld', 'withheldPages: new Map()']],
  },
  {
    name: "images: a restart forgets a redacted page's images",
    tests: IMAGES,
    edits: [['PublishedImages.remember', 'texts.length > 0', 'false']],
  },
  {
    name: "images: a namesake takes a deleted image's place",
    tests: IMAGES,
    edits: [['listUses', 'shadowed.has(link)', 'false']],
  },
  {
    name: 'images: an SVG skips the check for secrets',
    tests: IMAGES,
    edits: [['readContents', 'toSvgText(svg)', "''"]],
  },
  {
    name: 'mirrored guides: a withheld record returns as a guide',
    tests: ['test/unit/hub/mirror/guides.test.ts'],
    grep: 'redacted record',
    edits: [['traceGuides', 'if (isWithheld)', 'if (false)']],
  },
  {
    name: "mirrored guides: a withheld record's chapter is published",
    tests: ['test/unit/hub/mirror/guides.test.ts'],
    grep: 'chapters',
    edits: [['createRecordGuard', '!unpublishedFiles.has(path)', 'true']],
  },
  {
    name: 'mirrored guides: deleting a held record publishes its chapter',
    tests: ['test/integration/hub/added-guides.test.ts'],
    edits: [['planClone', 'if (isRunner) await', 'if (false) await']],
  },
  {
    name: 'mirrored guides: an excluded folder is published once it is renamed',
    tests: ['test/unit/hub/mirror/guides.test.ts'],
    grep: 'excluded folder',
    edits: [['findPinnedPaths', 'broken.length === 0', 'true']],
  },
  {
    name: 'mirrored guides: an upgrade publishes a line that 0.10.0 read differently',
    tests: ['test/compat/mirrored-guides.test.ts'],
    grep: 'either reading',
    edits: [['readFormerText', 'getText(former) === getText(guide)', 'true']],
  },
  {
    name: "mirrored guides: a guide's owner and status aren't checked",
    tests: ['test/compat/mirrored-guides.test.ts'],
    grep: 'either reading',
    edits: [['toCheckedText', 'guide.facts ?? {}', '{}']],
  },
  {
    name: 'mirrored guides: the tree skips a folder whose name tells its guides from the others',
    tests: ['test/unit/core/documents/guides/guide-tree.test.ts'],
    grep: 'only wraps the guides',
    edits: [['findWrapper', 'subfolders.length === 1', 'true']],
  },
  {
    name: 'mirrored guides: a draft is published because another field is invalid',
    tests: ['test/unit/core/documents/guides/find-guides.test.ts'],
    grep: 'however that is written',
    edits: [['listPossibleFields', "parsed.unparsed ?? ''", "''"]],
  },
  {
    name: 'mirrored guides: an upgrade publishes new kinds of page',
    tests: ['test/compat/mirrored-guides.test.ts'],
    grep: 'repeats --guides',
    edits: [['chooseGuides', '!hasLimitedGuides(request.settings)', 'true']],
  },
  {
    name: 'mirrored guides: every pass lists the pages of a limited consent again',
    tests: ['test/unit/hub/mirror/guides.test.ts'],
    grep: 'listed once',
    edits: [['chooseGuides', 'request.settings.agreedGuides ??', '']],
  },
  {
    name: 'withholding: a release covers a secret that was added later',
    tests: ['test/integration/hub/withholding.test.ts'],
    grep: 'only what was listed',
    edits: [['listSecrets', 'text: lines.slice(', 'text: [].slice(']],
  },
  {
    name: "withholding: a redacted guide's lines are forgotten",
    tests: ['test/integration/hub/withholding.test.ts'],
    grep: 'redact of a guide',
    edits: [['rememberGuide', 'listErasedLines(guide.content)', '[]']],
  },
  {
    name: "withholding: an erasure names what its caller can't read",
    tests: ['test/integration/hub/withholding.test.ts'],
    grep: 'may read',
    edits: [['EntryMarker.findRepeats', 'mayReadGuides(author, project)', 'true']],
  },
  {
    name: 'mirrored guides: a pass that is under way brings a hidden guide back',
    tests: ['test/fault-injection/failure-modes/mirror-guide-holds.test.ts'],
    grep: 'under way',
    edits: [
      ['PublishedGuides.apply', 'revision !== this.getRevision(project)', 'false'],
      ['planClone', 'guideRevision !== context.guides.getRevision(project)', 'false'],
    ],
  },
  {
    name: 'kept lines: a guide keeps a line that an edit has removed',
    tests: ['test/integration/hub/withholding.test.ts'],
    grep: 'no new index',
    edits: [['KeptLineTracker.publish', '...hashes,', '...hashes, ...(this.pages.get(guide.path) ?? []),']],
  },
  {
    name: 'kept lines: a node trusts an index that has missed a commit',
    tests: ['test/fault-injection/mirror/followers.test.ts'],
    grep: 'missed the commit',
    edits: [['listCurrentPaths', '!heldPaths.has(path) && isCurrent(path)', 'path !== undefined']],
  },
  {
    name: "mirror: a restored database doesn't pause other nodes' mirrors",
    tests: ['test/fault-injection/failure-modes/mirror-node-lost.test.ts'],
    grep: 'FM-73',
    edits: [['RestoreWatch.pauseIfRestored', 'await this.pause();', '']],
  },
  {
    name: 'mirror: a pass follows a symbolic link as if it were text',
    tests,
    grep: 'symbolic link',
    edits: [['TipFiles.read', 'if (this.isLink(file))', 'if (false)']],
  },
  {
    name: "mirror: a pass retires the entries of a file that it can't read",
    tests,
    grep: 'bad input',
    edits: [['planRetirements', 'doubt !== undefined', 'false']],
  },
  {
    name: 'mirror: a pass publishes a retracted entry again',
    tests,
    grep: 'holding back',
    edits: [['listEntryTies', 'versions.length > 0', 'false']],
  },
  {
    name: 'mirror: an upgrade converts records by itself',
    tests: ['test/unit/hub/mirror/upgrade.test.ts'],
    edits: [['Upgrade.mustWait', '!baseline.keepsText', 'true']],
  },
  {
    name: 'mirror: a whole record brings back its redacted part',
    tests: ['test/unit/hub/mirror/upgrade.test.ts'],
    grep: 'redacted',
    edits: [['listEntryTies', 'entry.withheldParts.length > 0', 'false']],
  },
  {
    name: 'mirror: a restored hub keeps publishing',
    tests: ['test/fault-injection/failure-modes/mirrors.test.ts'],
    grep: 'FM-73',
    edits: [['pauseMirror', 'paused: true', 'paused: false']],
  },
  {
    name: 'mirror: an unrelated history replaces the entries',
    tests: ['test/fault-injection/failure-modes/mirror-changes.test.ts'],
    grep: 'stops at an unrelated history',
    edits: [['requireRelatedHistory', 'repositories.length > 0', 'false']],
  },
  {
    name: 'mirror: a repository that has turned private is published until the next listing',
    tests: ['test/fault-injection/failure-modes/mirrored-organizations.test.ts'],
    grep: 'FM-77',
    edits: [['Organizations.verify', '!repository.isPrivate', 'true']],
  },
  {
    name: "mirror: an organization without a token uses the credentials of the hub's user",
    tests: ['test/fault-injection/failure-modes/mirrored-organizations.test.ts'],
    grep: 'turned private with the credentials',
    edits: [['createRemoteEnv', "token === ''", 'false']],
  },
  {
    name: 'mirror: an incomplete list pauses the repositories that it lacks',
    tests: ['test/fault-injection/failure-modes/mirrored-organizations.test.ts'],
    grep: 'FM-78',
    edits: [['HostClient.listRepositories', '!listed.has(id)', 'false']],
  },
  {
    name: "mirror: the hub lets a person's version count",
    tests: ['test/fault-injection/mirror/mirror.test.ts'],
    edits: [['markAsDraft', '!lacksMark(entry)', 'true']],
  },
  {
    name: "mirror: a job's token works beside the mirror",
    tests: ['test/integration/hub/mirrored-projects.test.ts'],
    grep: 'one publisher',
    edits: [['withMirror', 'isReplaced(record) ?', 'false ?']],
  },
  {
    name: 'mirror: a draft counts after a restore',
    tests: ['test/integration/cli/mirrors/mirrored-clones.test.ts'],
    grep: 'after a restore',
    edits: [['toStoredCopy', 'draft === undefined', 'true']],
  },
  {
    name: 'mirror: a follower keeps a force-pushed commit that it fetched first',
    tests: ['test/unit/hub/mirror/limits.test.ts'],
    grep: 'prunes a commit',
    edits: [['download', '...previousCommits,', "'HEAD',"]],
  },
  {
    name: 'mirror: a crash leaves a publisher without settings',
    tests: ['test/fault-injection/failure-modes/mirror-failed-writes.test.ts'],
    grep: 'running or gone',
    edits: [['setPublisher', 'await pending.add(mirror);', '']],
  },
  {
    name: "mirror: a failed redaction doesn't say that readers still get the guide",
    tests: ['test/fault-injection/failure-modes/mirror-failed-writes.test.ts'],
    grep: 'readers still get',
    edits: [['MirrorGuideMarker.explainFailure', "mark === 'shown'", 'true']],
  },
];
