CREATE TABLE public.tenure_election (
    election text NOT NULL,
    token bigint NOT NULL,
    holder text,
    lease_id uuid,
    expires timestamp with time zone NOT NULL
);
INSERT INTO public.tenure_election VALUES ('job', 4, 'worker', 'be64e066-a5e7-baae-8346-d0dc943087b5', '2026-12-28 12:16:41.768717+00');
ALTER TABLE ONLY public.tenure_election
    ADD CONSTRAINT tenure_election_pkey PRIMARY KEY (election);
