/** An entry in the inbox. It leads with what was asked or answered, and shows the entry after that. */

import type { JSX } from 'preact';
import { useContext } from 'preact/hooks';
import { describeOmittedNotes } from '../../model/entry/notes';
import type { CardButton, CardData } from '../page/page-data';
import { Facts, Notice } from './article';
import { Remark } from './conversation';
import { type HeadingProps, Host } from './page-host';
import { Printed } from './printed';

interface ButtonProps {
  readonly button: CardButton;
  readonly kind?: 'primary' | 'secondary' | 'quiet';
  readonly onAction: (action: string) => void;
}

export const ActionButton = ({ button, kind = 'quiet', onAction }: ButtonProps): JSX.Element => (
  <button
    type="button"
    class={kind}
    aria-label={button.label}
    aria-keyshortcuts={button.shortcut}
    onClick={() => onAction(button.action)}
  >
    {button.title}
  </button>
);

/** The headings of a list are its entries' titles, so those in a text only look like headings. */
const CardHeading = ({ class: name = 'minor-heading', children }: HeadingProps): JSX.Element => (
  <p class={name}>{children}</p>
);

interface CardProps extends Pick<ButtonProps, 'onAction'> {
  readonly id: string;
  readonly card: CardData;
  readonly isUnread: boolean;
}

export function Card({ id, card, isUnread, onAction }: CardProps): JSX.Element {
  const host = useContext(Host);
  const { href, reason, quote, remarks = [], omittedRemarks = 0, steps = [] } = card;
  const tools = card.tools.filter(({ needsUnread = false }) => isUnread || !needsUnread);
  const title = (
    <bdi>
      <Printed node={card.title} />
    </bdi>
  );
  return (
    <Host.Provider value={{ Link: host.Link, Heading: CardHeading }}>
      <div class={isUnread ? 'item unread' : 'item'} data-key={id}>
        <div class="item-content">
          {reason && <p class={`reason reason-${reason.kind}`}>{reason.text}</p>}
          {quote && href && (
            <host.Link href={href} class="quote" tabIndex={-1}>
              <Printed node={quote} />
            </host.Link>
          )}
          {omittedRemarks > 0 && (
            <p class="muted">{describeOmittedNotes(omittedRemarks)} Open the entry to read all.</p>
          )}
          {remarks.map((remark) => (
            <Remark key={remark.sequence} remark={remark} />
          ))}
          <h3 class="title">
            {isUnread && <span class="unread-dot" role="img" aria-label="unread" />}
            {href === undefined ? (
              <button type="button" class="open" onClick={() => onAction('open')}>
                {title}
              </button>
            ) : (
              <host.Link href={href} class="open">
                {title}
              </host.Link>
            )}
          </h3>
          <Facts {...card} />
          {[card.caveat, ...card.notices].map((notice, index) => (
            <Notice key={index} node={notice} />
          ))}
          <div class="text">
            <Printed node={card.body} />
          </div>
          <div class="steps">
            {steps.map((step, index) => (
              <ActionButton
                key={step.action}
                button={step}
                kind={index === 0 ? 'primary' : 'secondary'}
                onAction={onAction}
              />
            ))}
          </div>
        </div>
        <div class="item-tools">
          {tools.map((tool) => (
            <ActionButton key={tool.action} button={tool} onAction={onAction} />
          ))}
        </div>
      </div>
    </Host.Provider>
  );
}
