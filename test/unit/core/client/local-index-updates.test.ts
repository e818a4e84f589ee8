/** After a share, the local index reads only what is new, and ends up as if it had read everything. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { type IndexedFile, readIndexedFile } from '../../../../core/client/local-index/indexed-entry';
import { type IndexedVersions, updateVersions } from '../../../../core/client/local-index/indexed-versions';
import { buildVersionIndex, readVersions, type VersionIndex } from '../../../../core/client/outbox/entry-versions';
import { Outbox } from '../../../../core/client/outbox/outbox';
import { createSeenRecord, createWithheldRecord } from '../../../../core/client/outbox/share-ledger';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { createHubFolder, ensureHubFolder } from '../../../../core/client/state/hub-folder';
import { KEY_BYTES, SignedFile, Signer } from '../../../../core/client/state/signed-file';
import type { PublishedEntry } from '../../../../core/model/entry/entry';
import { DECISION_FILES, DECISIONS } from '../../../support/entry-file-texts';
import { removeTempDirs, tempDir, userEnv } from '../../../support/processes';
import { scaled } from '../../../support/scale';

/** Returns a value as it would come back from the index file. */
const store = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T;

function indexText(file: string, text: string, known?: IndexedFile): Promise<IndexedFile> {
  fs.writeFileSync(file, text);
  return readIndexedFile({ file, type: 'decision', stamp: '' }, 'shop', known);
}

describe('updating the local index', () => {
  after(removeTempDirs);

  describe('after a new entry', () => {
    const NEW_ENTRIES = ['Größer.', 'See [spec].', '<!--\n## [2026-01-01] Hidden\n-->', '\u001B[31mRed'].map(
      (body) => `## [2027-01-04] New\n\n${body}\n\n---\n\n`,
    );
    const describeFile = (indexed: IndexedFile): unknown =>
      store({ ...indexed, texts: indexed.entries.map(({ readText }) => readText()) });

    it("doesn't parse the others again, and moves their lines and the file's warning down", async () => {
      const file = path.join(tempDir(), 'DECISIONS.md');
      const oldText = `${DECISIONS.join('\n\n')}\n\n## [soon] Malformed\n`;
      const known = await indexText(file, `# Décisions\n\n${oldText}`);
      const updated = await indexText(file, `# Décisions\n\n${NEW_ENTRIES[0]}${oldText}`, known);
      assert.deepEqual(
        updated.entries.map(({ line }) => line),
        [3, 9, 15],
      );
      assert.deepEqual([known.warning?.line, updated.warning?.line], [16, 22]);
      assert.equal(updated.entries[1]?.readText, known.entries[0]?.readText);
    });

    it('reads the file again if retracted entries were left out of the index', async () => {
      const file = path.join(tempDir(), 'DECISIONS.md');
      const text = DECISIONS.join('\n\n');
      const known = await indexText(file, text);
      const partial = { ...known, entries: known.entries.slice(1), isPartial: true } as const;
      assert.equal((await indexText(file, text, partial)).entries.length, 2);
      assert.equal((await indexText(file, `${NEW_ENTRIES[0]}${text}`, partial)).entries.length, 3);
    });

    it('gives the result of parsing the whole file', async () => {
      let reuseCount = 0;
      const file = path.join(tempDir(), 'DECISIONS.md');
      const endings = fc.constantFrom('', '', '', 'An edit.');
      const property = fc.property(
        DECISION_FILES,
        fc.constantFrom(...NEW_ENTRIES),
        endings,
        async (text, newEntry, ending) => {
          const known = await indexText(file, text);
          const newText = text.replace(/^(?=## \[)/m, newEntry) + ending;
          const updated = await indexText(file, newText, known);
          if (updated.entries.length > 1 && updated.entries[1]?.readText === known.entries[0]?.readText) reuseCount++;
          assert.deepEqual(describeFile(updated), describeFile(await indexText(file, newText)));
        },
      );
      await fc.assert(property, { numRuns: scaled(300, 10_000) });
      assert.ok(reuseCount > 10, `only ${reuseCount} updates reused the known entries`);
    });
  });

  describe('after a change to the ledger', () => {
    const IDS = ['a', 'b', 'c'];
    const toEntry = (id: string, variant: number) =>
      ({ id, type: 'decision', content: `Entry ${id}\n\nVariant ${variant}`, timestamp: '' }) as const;

    const omitTexts = (index: VersionIndex): unknown =>
      store([...index].map(([id, chain]) => [id, chain.map((version) => ({ ...version, entry: undefined }))]));

    async function createProject() {
      const paths = projectPaths(tempDir('shop'));
      fs.mkdirSync(paths.contextDir);
      const folder = ensureHubFolder(paths, userEnv(tempDir('ctx-user')));
      await createHubFolder(folder);
      let sequence = 0;
      const share = (entry: PublishedEntry): Promise<void> =>
        folder.ledger.append([{ ...createSeenRecord({ ...entry, sequence: ++sequence }), entry }]);
      const indexVariants = async (variants: ReadonlyMap<string, number>) => {
        const texts = [...variants].map(
          ([id, variant]) => `## [2026-01-02] Entry ${id}\n\n<!-- ctx:id=${id} -->\n\nVariant ${variant}\n\n`,
        );
        return (await indexText(paths.files.decision, texts.join(''))).entries;
      };
      return { folder, share, indexVariants };
    }

    it('verifies only the new lines, unless an earlier one has changed', async () => {
      const { folder, share, indexVariants } = await createProject();
      const entries = await indexVariants(new Map(IDS.map((id) => [id, 0])));
      await share(toEntry('a', 0));
      const known = store(await updateVersions(folder, entries));

      await share(toEntry('b', 0));
      const forgedLine = fs.readFileSync(folder.ledger.file, 'utf8').split('\n')[0]?.replaceAll('"a"', '"c"');
      fs.appendFileSync(folder.ledger.file, `${forgedLine}\n`);
      const { shared } = await updateVersions(folder, entries, known);
      assert.deepEqual(
        shared.map(({ id }) => id),
        ['a', 'b'],
      );
      assert.equal(shared[0], known.shared[0]);

      fs.writeFileSync(
        folder.ledger.file,
        fs.readFileSync(folder.ledger.file, 'utf8').replace('Variant 0', 'Variant 9'),
      );
      assert.deepEqual(
        (await updateVersions(folder, entries, known)).shared.map(({ id }) => id),
        ['b'],
      );
    });

    it("doesn't trust the lines that were verified with another key", async () => {
      const { folder, share } = await createProject();
      await share(toEntry('a', 0));
      const { end } = await folder.ledger.readAfter(undefined);
      const otherLedger = new SignedFile(folder.ledger.file, new Signer(Buffer.alloc(KEY_BYTES), folder.realRoot));
      assert.equal((await folder.ledger.readAfter(end)).isContinued, true);
      assert.equal((await otherLedger.readAfter(end)).isContinued, false);
    });

    it('keeps the text of a settled entry if an earlier version of it has a comment', async () => {
      const { folder, share, indexVariants } = await createProject();
      await share({ ...toEntry('a', 0), content: 'Entry a\n\n<!-- An old entry -->' });
      await share({ ...toEntry('a', 0), id: 'a1', supersedes: 'a' });
      await share(toEntry('b', 0));
      const { shared } = await updateVersions(folder, await indexVariants(new Map(IDS.map((id) => [id, 0]))));
      assert.deepEqual(
        shared.filter(({ entry }) => entry !== undefined).map(({ id }) => id),
        ['a', 'a1'],
      );
    });

    it('gives the result of reading the whole ledger', async () => {
      const step = fc.record({
        kind: fc.constantFrom('share', 'share', 'share edit', 'see', 'edit', 'delete', 'hide', 'retract', 'queue'),
        id: fc.constantFrom(...IDS),
        variant: fc.nat(1),
      });
      const property = fc.property(fc.array(step, { minLength: 6, maxLength: 12 }), async (steps) => {
        const { folder, share, indexVariants } = await createProject();
        const outbox = new Outbox(folder);
        const variants = new Map(IDS.map((id) => [id, 0]));
        let known: IndexedVersions | undefined;
        for (const [index, { kind, id, variant }] of steps.entries()) {
          const entry = toEntry(id, variant);
          const edit = { ...entry, id: `${id}${index}`, supersedes: id };
          if (kind === 'share' || kind === 'share edit') await share(kind === 'share' ? entry : edit);
          if (kind === 'see') await outbox.recordSeen([{ ...entry, sequence: 100 + index }]);
          if (kind === 'edit') variants.set(id, variant);
          if (kind === 'delete') variants.delete(id);
          if (kind === 'hide') await folder.ledger.append([createWithheldRecord(id)]);
          if (kind === 'retract') await outbox.eraseText([id]);
          if (kind === 'queue')
            await (variant === 0 ? outbox.add([entry]) : outbox.unqueue(await outbox.listPending()));

          const entries = await indexVariants(variants);
          known = store(await updateVersions(folder, entries, known));
          assert.deepEqual(known, store(await updateVersions(folder, entries)));
          assert.deepEqual(
            omitTexts(buildVersionIndex(known.shared, known.queued)),
            omitTexts(await readVersions(folder)),
          );
        }
      });
      await fc.assert(property, { numRuns: scaled(40, 1_000) });
    });
  });
});
