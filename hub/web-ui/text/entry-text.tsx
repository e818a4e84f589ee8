/** Lays out a field's text or a whole record. This module is loaded lazily when the first entry is displayed. */

import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { omitImageData } from '../../../core/model/entry/embedded-images';
import { buildNoteText } from '../../../core/reading/page/build-note';
import { buildPage } from '../../../core/reading/page/build-page';
import { useSectionScrolling } from '../common/text-anchors';
import { pageHref } from '../state/state';
import { Outline } from './outline';
import { printPage } from './print-page';
import { createTextLinks, type PageText } from './text-links';
import { useWideBlocks } from './wide-blocks';

export interface TextProps {
  /** The part of the field that is shown, which is all of it unless it is very long. */
  readonly text: string;
  readonly source: PageText;
}

export function FieldText({ text, source }: TextProps): JSX.Element {
  // A link such as `[text][name]` may be defined in another field, usually the last, so pass all fields as context.
  const context = text.includes('[') ? source.fields.map((field) => field.text).join('\n\n') : '';
  return <>{printPage(buildPage({ form: 'value', text, context }, createTextLinks(source)).body, source.page)}</>;
}

export function ReplyMarkdown({ text, source }: TextProps): JSX.Element {
  const tree = useMemo(
    () => buildNoteText({ text, format: 'markdown' }, createTextLinks(source)),
    [text, source.paths],
  );
  return <>{printPage(tree, location.pathname)}</>;
}

/** Shows the Markdown that agents read. It has more than the page shows, such as where each link leads. */
function MarkdownSource({ text }: { readonly text: string }): JSX.Element {
  const isOpen = useSignal(false);
  return (
    <details class="source" onToggle={({ currentTarget }) => (isOpen.value = currentTarget.open)}>
      <summary>Markdown source</summary>
      {isOpen.value ? <pre>{text}</pre> : null}
    </details>
  );
}

export function RecordText({ text, source }: TextProps): JSX.Element {
  const { page, front_matter: frontMatter, fields, passageLine } = source;
  const wholeText = fields[0]?.text ?? '';
  const tree = useMemo(() => {
    const body = text.split('\n').slice(frontMatter?.split('\n').length ?? 0);
    const context = omitImageData(wholeText).slice(text.length);
    const parts = { text: body.join('\n'), frontMatter: frontMatter?.slice(0, text.length), context, passageLine };
    return buildPage({ form: 'document', ...parts }, createTextLinks(source));
    // Links keep the list's filters, which are in the page's address.
  }, [text, wholeText, passageLine, source.paths, source.citations, pageHref(page)]);

  useWideBlocks(tree.body);
  useSectionScrolling(page, passageLine);

  return (
    <>
      {tree.outline.length === 0 ? null : <Outline>{printPage(tree.outline, page)}</Outline>}
      {printPage([tree.frontMatter, tree.body], page)}
      <MarkdownSource text={wholeText} />
    </>
  );
}
