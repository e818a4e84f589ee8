/** An image that the hub publishes for a page. It opens at full size. */

import type { JSX, RefObject } from 'preact';
import { useContext, useEffect, useRef, useState } from 'preact/hooks';
import { Host } from './page-host';

interface ImageProps {
  readonly src: string;
  readonly alt?: string;
  /** Undefined if the image is inside a link. A click then follows the link instead of enlarging the image. */
  readonly tabindex?: number;
}

/** An empty image, which reserves the space until the real one scrolls into view. */
const BLANK = 'data:image/svg+xml,<svg xmlns="http://www.w3.org/2000/svg"/>';

/**
 * Turns an image into a `data:` URL. A `blob:` URL would have the hub's origin, so an SVG could run a script there once
 * it is opened.
 */
async function toDataUrl(image: Blob): Promise<string> {
  const reader = new FileReader();
  reader.readAsDataURL(image);
  await new Promise((resolve) => reader.addEventListener('loadend', resolve));
  return reader.result as string;
}

/** Returns the `src` for an image. If the host has to fetch it, that waits until it scrolls into view. */
function useSource(src: string, image: RefObject<HTMLImageElement | null>): string {
  const { fetchImage } = useContext(Host);
  const [data, show] = useState(BLANK);
  useEffect(() => {
    if (fetchImage === undefined || image.current === null) return undefined;
    const leaving = new AbortController();
    const observer = new IntersectionObserver((entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      observer.disconnect();
      // If the request fails, show an invalid image, so that the browser reports the failure as it does for any image.
      fetchImage(src, leaving.signal)
        .then(toDataUrl)
        .then(show, () => show('data:,'));
    });
    observer.observe(image.current);
    return () => {
      observer.disconnect();
      leaving.abort();
    };
  }, [src]);
  return fetchImage === undefined ? src : data;
}

const showModal = (dialog: HTMLDialogElement | null): void => dialog?.showModal();

export function PageImage({ src, alt = '', tabindex, ...attributes }: ImageProps): JSX.Element {
  const imageRef = useRef<HTMLImageElement>(null);
  const source = useSource(src, imageRef);
  const [isOpen, setOpen] = useState(false);
  const [hasFailed, setFailed] = useState(false);

  if (hasFailed)
    return (
      <span>
        Image{alt && `: ${alt}`} <span class="muted">(couldn’t be loaded)</span>
      </span>
    );

  const image = (
    <img ref={imageRef} loading="lazy" {...attributes} alt={alt} src={source} onError={() => setFailed(true)} />
  );
  if (tabindex === undefined) return image;

  return (
    <>
      <button type="button" class="picture" aria-label={`Enlarge the image ${alt}`} onClick={() => setOpen(true)}>
        {image}
      </button>
      {isOpen ? (
        <dialog
          ref={showModal}
          class="full-size"
          aria-label="Image at full size"
          onClick={({ currentTarget }) => currentTarget.close()}
          onClose={() => setOpen(false)}
          // Otherwise, Escape would also close the page.
          onKeyDown={(event) => event.stopPropagation()}
        >
          <button type="button">Close</button>
          <img src={source} alt={alt} />
        </dialog>
      ) : null}
    </>
  );
}
