CREATE TABLE public.tenure_election (
    election text NOT NULL,
    token bigint NOT NULL,
    holder text,
    lease_id uuid,
    expires timestamp with time zone NOT NULL
);
INSERT INTO public.tenure_election VALUES ('job', 4, 'worker', '549618a5-43a8-c592-4ab1-1cdfd610ada7', '2026-12-31 11:46:44.28377+00');
ALTER TABLE ONLY public.tenure_election
    ADD CONSTRAINT tenure_election_pkey PRIMARY KEY (election);
