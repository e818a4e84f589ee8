/** The text of an entry, below its title and byline. */

import { signal, useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { omitImageData } from '../../../core/model/entry/embedded-images';
import type { EntryDetail, EntryField } from '../../../core/model/protocol/web-api';
import { TitleLink } from '../common/components';
import { RuleFields } from '../rules/rule-page';
import { isReturning } from '../state/place';
import { entryPage, openSection, passageLine } from '../state/state';
import type * as TextModule from './entry-text';
import type { PageText } from './text-links';

const textModule = signal<typeof TextModule | undefined>(undefined);

/** @returns undefined until the module has loaded */
export function useTextModule(): typeof TextModule | undefined {
  useEffect(() => {
    if (textModule.peek() === undefined) void import('./entry-text').then((loaded) => (textModule.value = loaded));
  }, []);
  return textModule.value;
}

const MAX_COLLAPSED_LENGTH = 64 * 1024;

export function MarkdownText({
  text,
  source,
  isRecord = false,
}: TextModule.TextProps & { readonly isRecord?: boolean }): JSX.Element {
  const isExpanded = useSignal(isReturning());
  const View = useTextModule()?.[isRecord ? 'RecordText' : 'FieldText'];

  // A very long text is cut off, unless the reader has expanded it or may be heading for a place in the rest.
  const passageEnd = text.split('\n', source.passageLine ?? 0).join('\n').length;
  const showsAll = isExpanded.value || openSection.value !== undefined || passageEnd > MAX_COLLAPSED_LENGTH;
  const visibleText = showsAll ? text : text.slice(0, MAX_COLLAPSED_LENGTH);

  return (
    <div class={isRecord ? 'text record' : 'text'}>
      {View === undefined ? <p class="unformatted">{visibleText}</p> : <View text={visibleText} source={source} />}
      {visibleText.length < text.length ? (
        <button type="button" onClick={() => (isExpanded.value = true)}>
          Show all ({Math.ceil(text.length / 1024)} KiB)
        </button>
      ) : null}
    </div>
  );
}

const FieldValue = ({
  field: { text, parts },
  source,
}: {
  readonly field: EntryField;
  readonly source: PageText;
}): JSX.Element =>
  parts === undefined ? (
    <MarkdownText text={text} source={source} />
  ) : (
    <div class="text">
      <p>{parts.map((part, index) => (typeof part === 'string' ? part : <TitleLink key={index} entry={part} />))}</p>
    </div>
  );

/**
 * Returns the fields to show. If the status names the same successor as the notice above the title, only its reason is
 * kept, as a "Note": `Superseded by <link> on 2026-01-31: too slow` -> `too slow`.
 */
function listFields({ fields, warnings }: EntryDetail): readonly EntryField[] {
  const { link: successorLink } = warnings.find(({ label }) => label === 'obsolete') ?? {};

  const listed: EntryField[] = [];
  for (const field of fields) {
    const [, link, rest = '', ...otherParts] = field.parts ?? [];
    const isSuccessor = typeof link === 'object' && link.sequence === successorLink?.sequence;
    if (field.name !== 'Status' || !isSuccessor || typeof rest !== 'string' || otherParts.length > 0) {
      listed.push(field);
      continue;
    }

    const reason = rest.replace(/^(?: on [\d-]{10})?[\s:,.]*/, '');
    if (reason !== '') listed.push({ name: 'Note', text: reason });
  }
  return listed;
}

export function EntryBody({ entry }: { readonly entry: EntryDetail }): JSX.Element {
  const { rule } = entry;
  const source = { ...entry, page: entryPage(entry.sequence) };
  // If there is front matter, an empty line follows it, which moves the passage down by one line.
  const line = passageLine.value > 0 ? passageLine.value + Number(entry.front_matter !== undefined) : undefined;
  const fields = listFields(entry);
  // Only a record has authors. Its first field is its document.
  const isRecord = entry.authors !== undefined;

  return (
    <>
      {rule === undefined ? null : (
        <RuleFields entry={entry} rule={rule} renderMarkdown={(text) => <MarkdownText text={text} source={source} />} />
      )}
      {rule !== undefined || fields.length === 0 ? null : (
        <div class="fields">
          {isRecord ? (
            <MarkdownText
              text={omitImageData(fields[0]?.text ?? '')}
              source={{ ...source, passageLine: line }}
              isRecord
            />
          ) : null}
          {fields.slice(isRecord ? 1 : 0).map((field, index) => (
            <section key={index} class={field.name === '' ? 'unnamed' : undefined}>
              {field.name === '' ? <h2 class="unseen">Text</h2> : <h2>{field.name}</h2>}
              <FieldValue field={field} source={source} />
            </section>
          ))}
        </div>
      )}
      {entry.proposed_text === undefined ? null : (
        <div class="fields">
          <section>
            <h2>Draft text</h2>
            {/* The hub's images belong to the text in effect. */}
            <MarkdownText text={entry.proposed_text} source={{ ...source, images: undefined }} />
          </section>
        </div>
      )}
    </>
  );
}
